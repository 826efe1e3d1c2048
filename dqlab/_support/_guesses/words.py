"""Find the known word that a user probably meant. Suggestions only: `spellings` has the words that are accepted."""

import difflib
import re
from collections.abc import Iterable

# Words for one concept: dqlab's own, most likely first, then those of scikit-learn, PyTorch and the papers.
PARAMETERS = (
    "ridge strength weight_decay decay penalty alpha l1 l2 lam lambda C reg regularization regularisation",
    "stepsize stepsizes lr learning_rate learning_rate_init eta eta0 step gamma alpha",
    "steps T budget horizons iter iters iterations epochs rounds",
    "budget_bits budget bits",
    "seed rng shared random_state random_seed generator key",
    "dim n d features in_features dimension size length",
    "m samples rows",
    "workers nodes clients participants agents devices world_size",
    "sites groups",
    "batch work size batch_size minibatch",
    "X A inputs images data features",
    "y b labels target targets",
    "u x v vector gradient grad tensor input",
    "x0 X0 init start initial w0 coef_init",
    "quantizer quantizers uplink q quantiser compressor compression",
    "problem oracle f fun objective model",
    "method methods algorithm optimizer optimiser solver",
    "levels bits rate s bit_width precision",
    "kept k ratio fraction sparsity density",
    "bound radius scale B range norm",
    "momentum beta1 beta2 outer_momentum beta betas",
    "feedback error_feedback ef",
    "mixing W graph topology network",
    "iterates models history record",
    "kappa cond condition condition_number",
    "chance p prob probability",
    "layers hidden hidden_layer_sizes",
    "unit activation",
    "gradient grad jac",
    "value f fun loss objective",
    "trials repeats runs seeds",
    "accuracy tol tolerance",
    "metric metrics scoring",
    "progress verbose",
    "against x xaxis",
    "what metric y yaxis",
    "path folder file filename fname",
)
NAMES = (
    "LeastSquares LinearRegression Ridge RidgeRegression Quadratic",
    "random_spectrum Quadratic make_regression",
    "Perceptron MLP MLPClassifier NeuralNetwork",
    "ConvNet CNN",
    "Hinge SVM LinearSVC",
    "gd GradientDescent",
    "agd Nesterov NAG",
    "hb HeavyBall Polyak",
    "MajorityVote SignSGD Signum",
    "Float16 FP16 Half",
    "BFloat16 BF16",
    "Float32 FP32",
    "UniformScalar Int8 Int4",
    "decode dequantize",
    "run train fit solve minimize minimise optimize optimise",
    "compare benchmark",
    "algorithms optim optimizers methods solvers",
    "quantizers compressors",
    "data datasets",
)
# Where the value cannot simply be copied: by the guessed word, or None for any, and the suggested parameter.
DIFFERENCES = {
    ("epochs", "steps"): "A step is one update, not a pass over the data.",
    ("bits", "levels"): "That counts levels, not bits.",
    ("c", "ridge"): "That grows with the penalty, unlike C.",
    ("c", "strength"): "That grows with the penalty, unlike C.",
    (None, "budget"): "That counts bits, unless unit says otherwise.",
    (None, "kept"): "That is a number of coordinates.",
    (None, "rng"): "That is a generator, such as dq.stream(0, 'rng').",
    (None, "work"): "That takes dq.clock.FixedBatch(size).",
}
QUANTIZER_IN_RUN = "A method holds no quantizer; give it to dq.run(method, problem, quantizer)"
# Where a concept belongs that has no parameter here: by the subject of the call, and one word for the concept.
ELSEWHERE = {
    ("method", "quantizer"): QUANTIZER_IN_RUN,
    ("problem", "workers"): "Use dq.problems.LeastSquares(X, y, workers=4) or Logistic(X, y, workers=4)",
    ("run", "trials"): (
        "For several trials use dq.compare([(method, quantizer)], problem, budget, trials=3), whose option x0 can "
        "draw random starts"
    ),
}
MOST_SUGGESTIONS = 3
LEAST_SIMILARITY = 0.72  # of difflib: "dmi" and "dim" are found as anagrams, and "nothing" resembles no name
SHORTEST_PART = 3  # shorter words occur in too many others


def simplify(word: str) -> str:
    """A word without case, punctuation, blanks, and a prefix such as that of ``n_workers`` or ``max_iter``."""
    return re.sub(r"^(n|num|max)_|[\W_]", "", word.lower())


def find_similar(word: str, known: Iterable[str], concepts: Iterable[str] = PARAMETERS) -> list[str]:
    """The likeliest known words: other spellings, else words for the same concept, else typos and parts."""
    wanted = simplify(word)
    simple = {name: simplify(name) for name in known}
    spellings = [name for name in simple if simple[name] == wanted]
    if spellings and len(wanted) > 1:  # a single letter in another case is often another quantity
        return spellings
    groups = [concept.split() for concept in concepts]
    related = [name for group in groups if wanted in map(simplify, group) for name in group if name in simple]
    plurals = [name for name in simple if simple[name] == f"{wanted}s" or wanted == f"{simple[name]}s"]
    if related or spellings:
        return list(dict.fromkeys([*related, *spellings, *plurals]))[:MOST_SUGGESTIONS]
    scores = {name: difflib.SequenceMatcher(None, wanted, simple[name]).ratio() for name in simple}
    close = [name for name in simple if scores[name] >= LEAST_SIMILARITY or is_variant(wanted, simple[name])]
    return sorted(close, key=lambda name: -scores[name])[:MOST_SUGGESTIONS]


def suggest_word(word: str, known: Iterable[str]) -> str:
    """A question about similar names, to follow "unknown name" and precede any list of them; empty if none is similar."""
    likely = find_similar(word, known, concepts=())
    return f"; did you mean {' or '.join(map(repr, likely))}?" if likely else ""


def is_variant(first: str, second: str) -> bool:
    """Whether two words have the same letters, or one begins or ends with the other."""
    part, whole = sorted((first, second), key=len)
    if len(part) < SHORTEST_PART:
        return False
    return whole.startswith(part) or whole.endswith(part) or sorted(part) == sorted(whole)


def suggest_keyword(word: str, parameters: Iterable[str], subject: str = "") -> str:
    """The end of a message about an unknown keyword: the likely parameter, and then all of them."""
    known = list(dict.fromkeys(parameters))
    likely = find_similar(word, known)
    listing = ", ".join(dict.fromkeys([*likely, *known])) or "no arguments"
    if not likely:
        places = [
            text for (one, concept), text in ELSEWHERE.items() if one == subject and find_similar(word, [concept])
        ]
        return ". ".join([f"; it takes {listing}", *places])
    question = f"; did you mean {' or '.join(map(repr, likely))}?"
    difference = DIFFERENCES.get((simplify(word), likely[0]), DIFFERENCES.get((None, likely[0])))
    return " ".join(filter(None, [question, difference, f"It takes {listing}"]))
