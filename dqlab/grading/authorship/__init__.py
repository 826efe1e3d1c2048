"""Which lines of a notebook are the student's own: to find answers, untouched notebooks and identical answers."""
