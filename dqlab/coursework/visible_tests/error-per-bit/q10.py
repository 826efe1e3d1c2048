from otter.test_files import test_case

OK_FORMAT = False

name = "q10"
points = 8

@test_case(points=0, hidden=False)
def test_q10_first_target(encode_low_rank, decode_low_rank, gradient):
    """Your own gradient fits the budget and has an error below the bound."""
    from dqlab import coursework
    from dqlab.coursework import checks
    checks.filled_in(encode_low_rank=encode_low_rank, decode_low_rank=decode_low_rank)
    gap = coursework.score_codec(encode_low_rank, decode_low_rank, gradient, 6272).gap
    assert gap <= 0, f'score_codec(encode_low_rank, decode_low_rank, gradient, 6272): expected a gap of at most 0 dB, found {gap:.2f} dB'

