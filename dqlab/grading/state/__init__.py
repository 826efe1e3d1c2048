"""What the instructor's commands remember between runs.

``terms`` stores the course's term beside the masters. In a folder of grades, ``scale`` stores the full marks, and
``history`` the answer for which each mark by hand was given; ``fingerprints`` tells whether an answer has changed.
"""
