from otter.test_files import test_case

OK_FORMAT = False

name = "q5"
points = 5

@test_case(points=0, hidden=False)
def test_q5_kinds(list_bits, type_code_bits):
    """Both lengths are Python integers, and are correct in simple examples."""
    from dqlab.coursework import checks
    checks.filled_in(list_bits=list_bits, type_code_bits=type_code_bits)
    for function, d, k, expected, hint in ((list_bits, 3, 2, 6, 'Each draw has 7 possible values.'), (type_code_bits, 3, 2, 6, 'There are 10 types and 2 sign bits.'), (type_code_bits, 2, 1, 3, 'There are 3 types and 1 sign bit.'), (type_code_bits, 3, 1, 3, 'There are 4 types and 1 sign bit.'), (type_code_bits, 1, 3, 3, 'There are 4 types and 1 sign bit.'), (type_code_bits, 1, 2 ** 60, 62, 'There are 2**60 + 1 types: avoid floats.')):
        found = function(d, k)
        name = 'list_bits' if function is list_bits else 'type_code_bits'
        assert isinstance(found, int), f'{name}({d}, {k}): expected a Python int, found {found!r}'
        assert found == expected, f'{name}({d}, {k}): expected {expected}, found {found}. {hint}'

