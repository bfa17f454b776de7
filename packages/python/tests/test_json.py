"""A payload's depth is the publisher's choice, and must do no harm to the process that reads it."""

import gc
import json
from collections.abc import Iterator

import pytest

from millrace_client._json import decode


@pytest.fixture
def finalizers() -> Iterator[list[bool]]:
    """Collects garbage at every chance, and records each time whether a finalizer could run."""
    had_room: list[bool] = []

    def call(depth: int) -> bool:
        return depth == 0 or call(depth - 1)

    def finalize(_phase: str, _info: object) -> None:
        try:
            had_room.append(call(50))
        except RecursionError:
            had_room.append(False)

    thresholds = gc.get_threshold()
    gc.callbacks.append(finalize)
    gc.set_threshold(1)
    yield had_room
    gc.set_threshold(*thresholds)
    gc.callbacks.remove(finalize)


@pytest.mark.parametrize(
    ("opening", "closing"),
    [(b"[", b"]"), (b'{"":', b"}"), (b'["]",', b"]"), (rb'["\"]",', b"]"), (rb'["\\",', b"]")],
    ids=["lists", "objects", "bracket in text", "escaped quote", "escaped backslash"],
)
def test_a_deep_payload_leaves_finalizers_room_on_the_stack(
    finalizers: list[bool], opening: bytes, closing: bytes
) -> None:
    assert decode(opening * 2_000 + b"0" + closing * 2_000)
    assert set(finalizers) == {True}


def test_brackets_in_text_and_side_by_side_are_no_depth() -> None:
    value = ['"[\\' * 2_000, *([{}] for _ in range(2_000))]
    assert decode(json.dumps(value).encode()) == value


def test_a_deep_payload_without_its_end_is_not_json() -> None:
    with pytest.raises(ValueError):
        decode(b"[" * 200_000)
