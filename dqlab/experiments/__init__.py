"""The papers' experiments at the papers' protocols, built on ``dqlab.lab``; one package a paper."""

from . import lin, mayekar, papers, reisizadeh, which_one, xu

__all__ = ["lin", "mayekar", "papers", "reisizadeh", "which_one", "xu"]
__dir__ = __all__.copy  # what tab completion offers
