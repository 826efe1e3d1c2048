"""Convert the book's MyST sources to notebooks and Markdown that read well in JupyterLab, without Sphinx.

`dqlab book` runs this in a plain installation, so the package needs none of the extras.
"""
