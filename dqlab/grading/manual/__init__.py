"""What markers decide: the rows of ``manual*.csv``, which ``by_hand`` reads.

A row is typed into a spreadsheet, or saved by a marking page (``templates/marking.js``). A page's row names the answer
that it is for and the rows that the marker has seen. So the result depends neither on the order of the files nor on
the markers' clocks, and an old file never undoes a correction. Rows that disagree are a conflict, and none of them counts.
"""
