# For conda, and for Binder on the published site: the library, the book and the assignments, with the ranges of pyproject.toml (tests/repo/test_house.py compares them).
# Tests, JAX and PyTorch come by pip: pip install -e ".[test,jax,torch]"
name: dqlab
channels: [conda-forge]
dependencies:
  - python=3.12  # Binder understands this form alone
  - pip
  - click>=8.1,<9
  - cloudpickle>=3,<4
  - ipython>=7.34,<10
  - ipywidgets>=7.7.1,<9
  - joblib>=1.4,<2
  - llvmlite>=0.44,<1
  - matplotlib-base>=3.10,<4
  - mlxtend>=0.23,<1
  - networkx>=3.3,<4
  - numba>=0.61,<1
  - numpy>=2.0,<3
  - pandas>=2.2.2,<4
  - platformdirs>=4,<5
  - pooch>=1.8,<2
  - scikit-learn>=1.5,<2
  - scipy>=1.14,<2
  - threadpoolctl>=3.5,<4
  - tqdm>=4.66,<5
  - dask>=2024.8
  - beautifulsoup4>=4.12,<5
  - jupyter-book>=1.0.4,<2
  - jupyterlab>=4.2,<5
  - jupyterlab-myst>=2.4,<3
  - pypdf>=5,<8
  - sphinxcontrib-bibtex>=2.6,<3
  - ipykernel>=6.29,<8
  - jinja2>=3.1,<4
  - jupyter_client>=8.6,<9
  - nbclient>=0.10,<1
  - nbconvert>=7.16.5,<8
  - nbformat>=5.10,<6
  - pillow>=10.4,<14
  - psutil>=6,<8
  - pyyaml>=6,<7
  - traitlets>=5.14,<6
  - pip:  # what conda-forge lacks, or has in older versions only
      - django-static-mathjax>=3.2.2.1,<4
      - math-core>=0.9,<1
      - otter-grader>=7,<8
      - sphinx-exercise>=1.0.1,<2
      - sphinx-proof>=0.2,<1
      - sphinx-revealjs>=3.2,<4
      - -e .
