"""One kernel or method beside its rivals: `python -m benchmarks.micro.bench_ratq`. These scripts only print."""

import sys
from pathlib import Path

# With -m, Python does not search benchmarks/, where the packages `shared`, `speed` and `hook` are.
sys.path.append(str(Path(__file__).resolve().parents[1]))
