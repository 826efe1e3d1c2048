"""The encoding of a text file, by its byte-order mark or its bytes; an error if several are equally likely."""

import codecs
import re
from collections.abc import Iterator

PIECE = 2**24  # bytes decoded at a time, so that a long file is never held twice
REMEDY = "save it again as UTF-8 (in a spreadsheet: 'CSV UTF-8')"

_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF32_LE, "utf-32-le"),  # before UTF-16, whose mark it begins with
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_OF_UTF8 = re.compile(rb"[\xc3-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}")
# What Western European text never has, and other alphabets read as Windows-1252 are full of.
_FOREIGN = re.compile(
    "[\u00c0-\u00ff\u0152\u0153\u0160\u0161\u0178\u017d\u017e]{4}"  # four accented letters in a row: Cyrillic, Greek
    "|[A-Za-z][£¤¥¦§¬±²³µ¶¹¼½¾\u0192\u02c6\u2020\u2021\u2030][A-Za-z]|[£³¹\u0192][a-z]{2}"  # signs in words: Central Europe
    "|[a-z][\u0160\u0178\u017d\u00c0-\u00d6\u00d8-\u00de]|[A-Z][\u0160\u0178\u017d][a-z]"  # capitals in words: old Macs
    # Polish, Czech, Slovak and Croatian letters of Windows-1250, where no Western word has what they turn into.
    "|[a-z]{3}³|[A-Za-z]¿[a-z]|¯[a-z]|[aeiouy]œ|[Œœ][clmrw]|ñ[b-df-hj-np-tv-xz]|ê[bdgk]|[a-z]iæ\\b"
    "|ø[áéìíý]|[áí]ø|[Èè][aeiíoku]|[áí]è|[a-z][ìù][a-z]"
)
# Turkish in Windows-1254 turns into Icelandic letters, but lacks the vowels that Icelandic is full of.
_ICELANDIC_CONSONANTS = re.compile("[ðþÐÞÝ]|ý[a-z]")
_ICELANDIC_VOWELS = re.compile("[áæíóøúÁÆÍÓØÚ]")


def encoding(data: bytes, name: str) -> tuple[str, int]:
    """The codec of a text and the length of its byte-order mark.

    Parameters
    ----------
    data : bytes
    name : str
        The name of the file in messages.

    Returns
    -------
    codec : str
        "utf-8", "utf-16-le", "cp1252" and so on; without its mark.
    mark : int
        How many bytes to skip.

    Raises
    ------
    ValueError
        If it is not text, or if its encoding is unclear.

    Examples
    --------
    >>> from dqlab.tables.encodings import encoding
    >>> encoding("Jörg".encode("utf-16"), "roster.csv"), encoding("Jörg".encode("cp1252"), "roster.csv")
    (('utf-16-le', 2), ('cp1252', 0))
    """
    codec, mark = next(((codec, len(mark)) for mark, codec in _MARKS if data.startswith(mark)), ("", 0))
    codec = codec or _without_mark(data, name)
    try:
        for _ in pieces(data, codec, mark):
            pass
    except UnicodeDecodeError as error:
        if codec != "utf-8":
            raise ValueError(f"{name}: it begins like {codec.upper()} and breaks off or is damaged; {REMEDY}") from None
        return _western(data, error.start, name), mark
    return codec, mark


def _without_mark(data: bytes, name: str) -> str:
    """UTF-8, or UTF-16 where every second byte of the beginning is zero."""
    head = data[:2000]
    zeros = head[0::2].count(0), head[1::2].count(0)
    if 4 * sum(zeros) <= len(head):
        return "utf-8"
    if min(zeros) * 10 > max(zeros):
        raise ValueError(f"{name}: expected text, got a file of binary data")
    return "utf-16-be" if zeros[0] > zeros[1] else "utf-16-le"


def _western(data: bytes, where: int, name: str) -> str:
    """Windows-1252, if a text that is not UTF-8 can hardly be anything else."""
    line = _line(data, where)
    if _OF_UTF8.search(data):
        raise ValueError(f"{name}, line {line}: {_around(data, where)} is not UTF-8, but the rest is; {REMEDY}")
    try:
        foreign = any(_is_foreign(text) for text in pieces(data, "cp1252"))
    except UnicodeDecodeError as error:
        line, foreign = _line(data, error.start), True
    if foreign:
        raise ValueError(f"{name}, line {line}: {_around(data, where)} is in an encoding that cannot be told; {REMEDY}")
    return "cp1252"


def _is_foreign(text: str) -> bool:
    """Whether a text that was decoded as Windows-1252 shows signs of another encoding."""
    is_turkish = _ICELANDIC_CONSONANTS.search(text) and not _ICELANDIC_VOWELS.search(text)
    return bool(is_turkish or _FOREIGN.search(text))


def _line(data: bytes, where: int) -> int:
    return 1 + max(data.count(b"\n", 0, where), data.count(b"\r", 0, where))


def _around(data: bytes, where: int) -> str:
    """The word with the byte in question, as far as it is ASCII."""
    start = max(data.rfind(sign, max(0, where - 20), where) for sign in (b",", b";", b"\t", b"\n", b"\r", b" ", b'"'))
    word = re.split(rb"[\s,;\"]", data[max(start + 1, where - 20) : where + 20])[0]
    return f"'{word.decode('ascii', 'backslashreplace')}'"


def pieces(data: bytes, codec: str, start: int = 0) -> Iterator[str]:
    """The text of `data`, piece by piece; an error gives the position of its byte in `data`.

    Examples
    --------
    >>> from dqlab.tables.encodings import pieces
    >>> "".join(pieces("\ufeffé".encode(), "utf-8", start=3))
    'é'
    """
    decoder = codecs.getincrementaldecoder(codec)()
    view = memoryview(data)
    for begin in range(start, max(len(data), start + 1), PIECE):
        kept = len(decoder.getstate()[0])
        try:
            yield decoder.decode(view[begin : begin + PIECE], final=begin + PIECE >= len(data))
        except UnicodeDecodeError as error:
            at = begin - kept + error.start
            raise UnicodeDecodeError(codec, b"", at, at + 1, error.reason) from None


def as_utf8(data: bytes, name: str) -> tuple[bytes, str]:
    """A text as UTF-8 without a byte-order mark, and its original codec.

    Examples
    --------
    >>> from dqlab.tables.encodings import as_utf8
    >>> as_utf8("é".encode("utf-16"), "a.csv")
    (b'\\xc3\\xa9', 'utf-16-le')
    """
    codec, mark = encoding(data, name)
    if codec == "utf-8":
        return data[mark:] if mark else data, codec
    return b"".join(text.encode() for text in pieces(data, codec, mark)), codec
