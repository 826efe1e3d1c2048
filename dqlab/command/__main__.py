"""``python -m dqlab.command``, for notebooks, whose environment may not be on the path."""

from . import main

if __name__ == "__main__":
    main(prog_name="dqlab")
