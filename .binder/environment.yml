# Binder reads only this folder, and not the environment.yml above it. The packages come from pyproject.toml.
channels: [conda-forge]
dependencies:
  - python=3.12
  - pip
  - pip:
      - -e ..[book,cluster,grading]
