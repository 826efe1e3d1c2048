"""Draw the chapters' prerequisites as a layered graph, each chapter below those that it builds on.

An arrow moves sideways only between layers, and has a slot of its own in each layer that it passes.
So it crosses no box, as long as each layer fits the width.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import cycle, pairwise
from statistics import fmean

import networkx
from matplotlib.colors import to_rgba
from matplotlib.figure import Figure
from matplotlib.patches import FancyArrowPatch, Patch, Rectangle
from matplotlib.path import Path

from dqlab import figures

Edge = tuple[int, int]
Slot = int | tuple[Edge, int]  # a chapter, or an arrow and the layer that it passes
Point = tuple[float, float]

# Lengths in points.
INCH = 72
WIDTH = 384  # fits a 360 px screen without scrolling
LAYER_HEIGHT = 58
BOX_WIDTH = 26
BOX_HEIGHT = 20
HEAD_ROOM = 6  # the straight end of an arrow
SWEEPS = 4


def assign_layers(graph: networkx.DiGraph) -> dict[int, int]:
    """Put each chapter below its prerequisites, and one that has none just above its first use."""
    depths = {one: depth for depth, layer in enumerate(networkx.topological_generations(graph)) for one in layer}
    for one in graph:
        if not graph.in_degree(one):
            depths[one] = min((depths[later] - 1 for later in graph[one]), default=0)
    return depths


def spread(layers: list[list[Slot]]) -> dict[Slot, Point]:
    """Return the centres of the slots, evenly spaced in each layer; y points down."""
    return {
        slot: (WIDTH * (index + 0.5) / len(layer), depth * LAYER_HEIGHT)
        for depth, layer in enumerate(layers)
        for index, slot in enumerate(layer)
    }


def order_layers(layers: list[list[Slot]], links: networkx.DiGraph) -> None:
    """Reduce the crossings between arrows by the barycentre heuristic, sweeping up and down."""
    for _ in range(SWEEPS):
        for sweep, neighbours in ((layers[::-1], links.succ), (layers, links.pred)):
            for layer in sweep:
                centres = spread(layers)
                means = {slot: fmean(centres[other][0] for other in neighbours[slot] or [slot]) for slot in layer}
                layer.sort(key=means.__getitem__)


def lay_out(graph: networkx.DiGraph) -> tuple[dict[Slot, Point], dict[Edge, list[Slot]]]:
    """Return the centre of each slot, and the slots along each arrow."""
    depths = assign_layers(graph)
    layers: list[list[Slot]] = [[] for _ in range(max(depths.values()) + 1)]
    for one in sorted(graph):
        layers[depths[one]].append(one)
    routes: dict[Edge, list[Slot]] = {}
    links = networkx.empty_graph(graph, create_using=networkx.DiGraph)
    for edge in sorted(graph.edges):
        before, after = edge
        passed = [(edge, depth) for depth in range(depths[before] + 1, depths[after])]
        for slot in passed:
            layers[slot[1]].append(slot)
        routes[edge] = [before, *passed, after]
        networkx.add_path(links, routes[edge])
    order_layers(layers, links)
    return spread(layers), routes


def trace_arrow(centres: Sequence[Point]) -> Path:
    """Return the path through these slots, from the bottom of the first box to the top of the last."""
    half = BOX_HEIGHT / 2
    points = [(centres[0][0], centres[0][1] + half)]
    codes = [Path.MOVETO]
    for (x0, y0), (x1, y1) in pairwise(centres):
        top = y0 + half
        bottom = y1 - half - HEAD_ROOM
        bend = (bottom - top) / 3
        points += [(x0, top), (x0, top + bend), (x1, bottom - bend), (x1, bottom), (x1, y1 - half)]
        codes += [Path.LINETO, Path.CURVE4, Path.CURVE4, Path.CURVE4, Path.LINETO]
    return Path(points, codes)


def draw_map(parts: Mapping[str, Sequence[int]], edges: Iterable[Edge]) -> Figure:
    """Draw the chapters in the colours of their parts, and the edges (prerequisite, chapter) that no others imply."""
    palette = dict(zip(parts, cycle(figures.PALETTE.values())))
    colours = {one: palette[part] for part, chapters in parts.items() for one in chapters}
    graph = networkx.DiGraph(list(edges))
    graph.add_nodes_from(colours)
    centres, routes = lay_out(networkx.transitive_reduction(graph))
    height = max(y for _, y in centres.values()) + 2 * BOX_HEIGHT
    with figures.style():
        figure = Figure(figsize=(WIDTH / INCH, height / INCH))
        figure.set_layout_engine("none")
        axes = figure.add_axes((0, 0, 1, 1), xlim=(0, WIDTH), ylim=(height - BOX_HEIGHT, -BOX_HEIGHT))
        axes.axis("off")
        for one, colour in colours.items():
            x, y = centres[one]
            corner = (x - BOX_WIDTH / 2, y - BOX_HEIGHT / 2)
            axes.add_patch(Rectangle(corner, BOX_WIDTH, BOX_HEIGHT, edgecolor=colour, facecolor=to_rgba(colour, 0.2)))
            axes.text(x, y, str(one), ha="center", va="center_baseline")
        for (_, after), route in routes.items():
            path = trace_arrow([centres[slot] for slot in route])
            axes.add_patch(FancyArrowPatch(path=path, arrowstyle="-|>", mutation_scale=9, color=colours[after]))
        keys = [Patch(color=colour, label=part) for part, colour in palette.items()]
        axes.legend(handles=keys, loc="upper center", bbox_to_anchor=(0.5, 0), ncols=3, frameon=False)
    return figure
