"""The public copy of the course: the repository without masters, hidden tests and known submissions."""
