"""A payload's depth is the publisher's choice, and must do no harm to the process that reads it."""

import gc
from collections.abc import Iterator

import pytest

from millrace_client._json import decode, depth_of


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


@pytest.mark.parametrize("depth", [950, 2_000])
def test_a_deep_payload_leaves_finalizers_room_on_the_stack(
    finalizers: list[bool], depth: int
) -> None:
    assert decode(b"[" * depth + b"]" * depth)
    assert set(finalizers) == {True}


@pytest.mark.parametrize(
    ("text", "depth"),
    [
        (b"7", 0),
        (b'[{"a":[]},{},[]]', 3),
        (b'["[{"]', 1),
        (b'["]}",[]]', 2),
        (rb'["\"[["]', 1),
        (rb'["\\",[[]]]', 3),
    ],
)
def test_only_brackets_outside_strings_count_as_depth(text: bytes, depth: int) -> None:
    assert depth_of(text) == depth


def test_a_deep_payload_without_its_end_is_not_json() -> None:
    with pytest.raises(ValueError):
        decode(b"[" * 200_000)
