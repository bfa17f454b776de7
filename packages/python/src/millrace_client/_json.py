"""JSON between Python's values and programs in other languages."""

import dataclasses
import json
import re
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from itertools import accumulate
from pathlib import PurePath
from typing import Any
from uuid import UUID

# Python refuses integers of over 4,300 digits, and its parser recurses for each level. This
# depth has room for a response around a payload of 200 levels, the most that pydantic reads.
_MAX_DEPTH = 250
_TOKEN = re.compile(rb'"(?:[^"\\]++|\\.)*+"|[][{}]|[-+.eE\d]++')
_LONG_INTEGER = re.compile(rb"-?\d{4000,}")
# As signed bytes, an opening bracket becomes 1 and a closing one -1.
_BRACKETS_AS_STEPS = bytes.maketrans(b"[{]}", b"\x01\x01\xff\xff")
_ALL_BUT_BRACKETS_AND_QUOTES = bytes(set(range(256)) - set(b'[{]}"'))


def plain(value: Any) -> object:
    """What stands in JSON for a value that has no form of its own there."""
    if isinstance(value, datetime) and value.utcoffset() is None:
        raise ValueError("a datetime needs a time zone")
    if isinstance(value, date):
        return value.isoformat()
    # A Decimal becomes text, because most readers would round a number.
    if isinstance(value, Decimal | UUID):
        return str(value)
    # Django's lazy strings.
    if type(value).__name__ == "__proxy__":
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if hasattr(value, "model_dump"):
        from ._values import write_model

        return write_model(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, time | timedelta | PurePath):
        from pydantic_core import to_jsonable_python

        return to_jsonable_python(value)
    if isinstance(value, set | frozenset):
        return list(value)
    # NumPy's arrays and numbers.
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"JSON has no {type(value).__name__}")


_ENCODER = json.JSONEncoder(
    default=plain, allow_nan=False, ensure_ascii=False, separators=(",", ":")
)


def encode(value: object, max_bytes: int | None = None) -> bytes:
    """Returns a value as JSON in UTF-8. Raises ValueError with the reason if it cannot."""
    try:
        text = _ENCODER.encode(value).encode()
    except Exception as error:  # A model's own serializer may raise anything.
        raise ValueError(str(error)) from error
    if max_bytes is not None and len(text) > max_bytes:
        raise ValueError(f"it has more than {max_bytes} bytes of JSON")
    return text


def decode(text: bytes) -> Any:
    """Parses JSON. A value that is beyond Python's limits becomes a string with its JSON.

    Publishers choose the payloads, and one of them must not spoil a whole response.

    Raises:
        ValueError: It is not JSON.
    """
    try:
        return json.loads(text)
    except ValueError, RecursionError:
        return json.loads(_within_limits(text))


def depth_of(text: bytes) -> int:
    """The deepest nesting in JSON. It runs for whole responses, so it has no loop in Python."""
    unescaped = text.replace(b"\\\\", b"").replace(b'\\"', b"")
    marks = unescaped.translate(_BRACKETS_AS_STEPS, _ALL_BUT_BRACKETS_AND_QUOTES)
    # Most strings are empty by now. Of what is left, every second part is inside a string.
    steps = b"".join(marks.replace(b'""', b"").split(b'"')[::2])
    return max(accumulate(memoryview(steps).cast("b")), default=0)


def _within_limits(text: bytes) -> bytes:
    parts, copied, depth, start = [], 0, 0, 0
    for token in _TOKEN.finditer(text):
        opens, closes = token[0] in b"[{", token[0] in b"]}"
        if depth <= _MAX_DEPTH:
            start = token.start()
        depth += opens - closes
        is_too_deep = closes and depth == _MAX_DEPTH
        if is_too_deep or (depth <= _MAX_DEPTH and _LONG_INTEGER.fullmatch(token[0])):
            parts += [text[copied:start], encode(text[start : token.end()].decode())]
            copied = token.end()
    if depth > 0:
        raise ValueError("a list or an object has no end")
    return b"".join([*parts, text[copied:]])
