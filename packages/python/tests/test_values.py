"""A value arrives as its annotation says, or is refused where it is added."""

import enum
import json
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any, TypedDict
from uuid import UUID

import pytest
from django.utils.functional import lazystr
from pydantic import BaseModel, ConfigDict, Field, SecretStr, computed_field

from millrace_client import ArgumentError, Job, Millrace, Queue, Reject
from millrace_client.testing import FakeMillrace

ID = UUID(int=7)


class Colour(enum.Enum):
    RED = "red"


class Price(TypedDict):
    amount: Decimal


@dataclass
class Shift:
    length: timedelta
    days: set[int]


class Computed(BaseModel):
    model_config = ConfigDict(extra="forbid")
    width: int = Field(alias="w")

    @computed_field  # type: ignore[prop-decorator]
    @property
    def area(self) -> int:
        return self.width**2


class WrittenUnderAlias(BaseModel):
    user_id: int | None = Field(default=None, serialization_alias="userId")


class Login(BaseModel):
    password: SecretStr


class Excluded(BaseModel):
    note: str = Field(default="", exclude=True)


@pytest.fixture
def queue(millrace_fake: FakeMillrace) -> Iterator[Queue]:
    yield Millrace().queue("values")


def register(queue: Queue, annotation: Any, arrived: list[object]) -> Any:
    def handler(job: Job[Any]) -> None:
        arrived.append(job.data)

    def task(value: Any) -> Any:
        arrived.append(value)
        return value

    handler.__annotations__["job"] = Job[annotation]
    task.__annotations__ = {"value": annotation, "return": annotation}
    queue.handler("handler")(handler)
    return queue.task(task)


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (UUID, ID),
        (Decimal, Decimal("0.10")),
        (datetime, datetime(2027, 1, 2, tzinfo=UTC)),
        (time, time(9, 30)),
        (Path, Path("/a/b")),
        (Colour, Colour.RED),
        (list[UUID], [ID]),
        (tuple[int, str], (1, "a")),
        (dict[int, str], {1: "a"}),
        (Price, {"amount": Decimal(3)}),
        (Shift, Shift(timedelta(hours=8), {1, 2})),
        (Computed, Computed(w=3)),
        (bytes, b"abc"),
    ],
)
def test_arrives_as_it_was_sent(queue: Queue, annotation: Any, value: object) -> None:
    arrived: list[object] = []
    task = register(queue, annotation, arrived)
    queue.result(queue.add("handler", value))
    arrived.append(task.result(task.add(value)))
    assert [(type(each), each) for each in arrived] == [(type(value), value)] * 3


@pytest.mark.parametrize(
    ("value", "part"),
    [
        (WrittenUnderAlias(user_id=7), "user_id"),
        (Login(password=SecretStr("abc")), "password"),
        (Excluded(note="abc"), "note"),
    ],
)
def test_a_model_that_would_arrive_changed_is_refused(
    queue: Queue, value: BaseModel, part: str
) -> None:
    task = register(queue, type(value), [])
    for add in (lambda: queue.add("handler", [value]), lambda: task.add(value)):
        with pytest.raises(ArgumentError, match=f"{part} would arrive changed") as refused:
            add()
        assert "abc" not in str(refused.value)


@dataclass
class Charge:
    id: int


@dataclass
class Refund:
    id: int


@pytest.mark.parametrize(
    ("annotation", "value"),
    [(int, "seven"), (int, "7"), (Any, ID), (Any, [Charge(1)]), (Charge | Refund, Refund(1))],
)
def test_a_task_refuses_an_argument_that_its_annotation_would_not_bring_back(
    queue: Queue, annotation: Any, value: object
) -> None:
    with pytest.raises(ArgumentError, match='"value"'):
        register(queue, annotation, []).add(value)


@pytest.mark.parametrize("annotation", [Any, list[Any]])
def test_a_task_takes_200_levels_of_nesting_and_no_more(queue: Queue, annotation: Any) -> None:
    value = json.loads("[" * 200 + "]" * 200)
    task = register(queue, annotation, [])
    assert task.result(task.add(value)) == value
    with pytest.raises(ArgumentError, match="deeper than 200 levels"):
        task.add([value])


@pytest.mark.parametrize("annotation", [Any, str])
def test_a_lazy_string_of_django_arrives_as_text(queue: Queue, annotation: Any) -> None:
    task = register(queue, annotation, [])
    assert task.result(task.add(lazystr("Welcome"))) == "Welcome"


def test_a_handler_rejects_data_that_does_not_fit(queue: Queue) -> None:
    register(queue, int, [])
    with pytest.raises(Reject, match="valid integer"):
        queue.result(queue.add("handler", "seven"))


def test_a_worker_refuses_an_annotation_that_json_cannot_carry(queue: Queue) -> None:
    register(queue, threading.Thread, [])
    with pytest.raises(ArgumentError, match="JSON cannot carry"):
        queue.start_worker()
