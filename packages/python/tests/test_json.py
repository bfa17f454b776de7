"""A payload's depth is the publisher's choice, and must do no harm to the process that reads it."""

import pytest
from pydantic import BaseModel, SecretStr, computed_field

from millrace_client._json import decode, depth_of, encode


def test_a_deep_payload_stays_a_list() -> None:
    node = decode(b"[" * 950 + b"]" * 950)
    while node:
        assert isinstance(node, list)
        node = node[0]


def test_a_model_keeps_its_computed_fields() -> None:
    class Order(BaseModel):
        cents: int

        @computed_field
        def euros(self) -> int:
            return self.cents // 100

    assert encode(Order(cents=200)) == b'{"cents":200,"euros":2}'


def test_no_model_is_written_without_its_secret() -> None:
    class Login(BaseModel):
        password: SecretStr

    with pytest.raises(ValueError, match="password would arrive changed"):
        encode({"login": Login(password=SecretStr("hush"))})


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
