from otter.test_files import test_case

OK_FORMAT = False

name = "q9a"
points = 4
all_or_nothing = True

@test_case(points=0, hidden=False)
def test_every_run_has_a_diagnosis(diagnosis):
    """diagnosis maps the five runs to five different strings from the list."""
    from dqlab.coursework import checks
    checks.filled_in(diagnosis=diagnosis)
    kinds = {'healthy', 'no memory', 'too few bits', 'ranges shrink too fast', 'ranges do not shrink'}
    assert sorted(diagnosis) == list('ABCDE'), f"sorted(diagnosis): expected {list('ABCDE')}, found {sorted(diagnosis)}"
    strange = [word for word in diagnosis.values() if word not in kinds]
    assert not strange, f'diagnosis: expected values from {sorted(kinds)}, found {strange[0]!r}'
    assert len(set(diagnosis.values())) == 5, f'diagnosis: expected 5 different values, found {len(set(diagnosis.values()))}'

