"""What both ends of a link of the learned form compute alike.

`links` holds the state and carries out commands, and `parsing` reads messages against that state. The other files have
the messages' codes, and the arithmetic of forces and springs.
"""
