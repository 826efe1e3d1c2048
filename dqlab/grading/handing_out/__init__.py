"""What an assignment needs beside its master's cells: a cell that installs the library, and a place in the book."""
