from otter.test_files import test_case

OK_FORMAT = False

name = "q1a"
points = 3

@test_case(points=0, hidden=False)
def test_q1a_kinds(hand_integer, hand_bits, hand_fixed_bits, hand_bytes):
    """The answers are three integers and a string."""
    from dqlab.coursework import checks
    checks.filled_in(hand_integer=hand_integer, hand_bits=hand_bits, hand_fixed_bits=hand_fixed_bits, hand_bytes=hand_bytes)
    for name, value in {'hand_integer': hand_integer, 'hand_bits': hand_bits, 'hand_fixed_bits': hand_fixed_bits}.items():
        assert isinstance(value, int), f'{name}: expected a Python int, found {value!r}'
    assert isinstance(hand_bytes, str), f"hand_bytes: expected a string such as '02 01', found {hand_bytes!r}"
    assert hand_bits <= hand_fixed_bits, f'hand_bits: expected at most hand_fixed_bits = {hand_fixed_bits}, found {hand_bits}'

@test_case(points=0, hidden=False)
def test_q1a_order(hand_integer, hand_bytes, hand_codes, letters):
    """The first code is the least significant digit, and the bytes represent N."""
    from dqlab.coursework import checks
    checks.filled_in(hand_integer=hand_integer, hand_bytes=hand_bytes)
    assert hand_integer % letters == hand_codes[0], f'hand_integer % {letters}: expected the first code, {hand_codes[0]}, found {hand_integer % letters}'
    try:
        read = int.from_bytes(bytes.fromhex(hand_bytes), 'little')
    except ValueError:
        read = None
    assert read == hand_integer, f'hand_bytes, read as hexadecimal with the least significant byte first: expected your hand_integer, {hand_integer}, found {read}'

@test_case(points=0, hidden=False)
def test_q1a_enough(hand_bits, hand_fixed_bits, letters):
    """Both lengths are sufficient for every sequence of five codes."""
    from dqlab.coursework import checks
    checks.filled_in(hand_bits=hand_bits, hand_fixed_bits=hand_fixed_bits)
    assert 2 ** hand_bits >= letters ** 5, f'2**hand_bits: expected at least {letters}**5, the number of messages, found {2 ** hand_bits}'
    assert hand_fixed_bits % 5 == 0 and 2 ** (hand_fixed_bits // 5) >= letters, f'hand_fixed_bits: expected 5 times an integer number of bits that can distinguish {letters} values, found {hand_fixed_bits}'

