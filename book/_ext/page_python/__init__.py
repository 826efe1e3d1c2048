"""What the build adds to Pyodide: bytecode for a quick start, and dqlab itself.

`bytecode` and `library` run in the build. `repack` runs in Pyodide under Node.js, and `without_numba` in the page.
"""
