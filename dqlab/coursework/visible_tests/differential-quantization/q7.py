from otter.test_files import test_case

OK_FORMAT = False

name = "q7"
points = 5

@test_case(points=0, hidden=False)
def test_prediction_is_complete(prediction, rhos, me):
    """prediction has eight valid entries, and each class occurs."""
    import numpy as np
    from dqlab import coursework
    from dqlab.coursework import checks
    checks.filled_in(prediction=prediction)
    assert len(prediction) == 8, f'len(prediction): expected 8, found {len(prediction)}'
    words = {'lossless', 'slower', 'no guarantee'}
    strange = [word for word in prediction if word not in words]
    assert not strange, f'prediction: expected entries from {sorted(words)}, found {strange[0]!r}'
    missing = sorted(words - set(prediction))
    if np.array_equal(rhos, coursework.eight_workers(me).rhos):
        assert not missing, f'prediction: expected each class at least once, found no entry {missing[0]!r}'

