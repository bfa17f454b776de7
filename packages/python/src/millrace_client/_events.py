"""Events as you publish them, and as Millrace delivers them."""

import base64
import re
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal, TypedDict, Unpack

from ._causes import links_to_cause
from ._errors import ArgumentError, Duration, in_seconds, require_known
from ._json import encode


class Message[T]:
    """A delivered event.

    Attributes:
        id: Its message id, which is the same in every delivery. Use it to detect duplicates.
        data: Its payload: parsed JSON, text, or bytes.
        event: The whole CloudEvent, as JSON has it.
        subscription: The id of the queue or stream that has delivered it.
    """

    def __init__(self, delivered: Mapping[str, Any], subscription: str) -> None:
        self.event: Mapping[str, Any] = delivered["event"]
        self.subscription = subscription
        self.id: str = delivered["messageId"]
        self.type: str = self.event["type"]
        self.tenant: str | None = self.event.get("tenant")
        self.key: str | None = delivered.get("key")
        self.topic: str = delivered["topic"]
        self.partition: int = delivered["partition"]
        self.offset: int = delivered["offset"]
        self.data: T = payload_of(self.event)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.id} of the type {self.type}>"


def payload_of(event: Mapping[str, Any]) -> Any:
    """The data of an event or a job in a response."""
    return base64.b64decode(event["data_base64"]) if "data_base64" in event else event.get("data")


@dataclass(frozen=True)
class Published:
    """A stored event or job.

    Attributes:
        id: Its message id.
        event_id: The `id` that you gave it, or a generated one.
        duplicate: Whether an earlier request has stored it.
    """

    id: str
    event_id: str
    topic: str
    partition: int
    offset: int
    duplicate: bool


@dataclass(frozen=True)
class Scheduled:
    """An event that Millrace publishes later. `id` is the message id that it will have."""

    id: str
    event_id: str
    topic: str
    publish_at: datetime
    duplicate: bool


class EventOptions(TypedDict, total=False):
    """The attributes of an event, and the options with which it overrides its queues' settings."""

    key: str | int | uuid.UUID | None
    """Events with the same key stay in order."""
    id: str | uuid.UUID | None
    """Default: a random UUID. The same topic, tenant, source and id give the same message id."""
    idempotency_key: str | None
    """Millrace stores one event for this key, its topic and its tenant within 24 hours."""
    source: str | None
    subject: str | None
    time: datetime | None
    tenant: str | None
    cause: Message[Any] | None
    """Default: the job whose handler is running. None begins a new timeline."""
    correlation_id: str | None
    extensions: Mapping[str, str | int | bool] | None
    delay_seconds: Duration | None
    """How long the job waits before its first attempt. A negative delay means now."""
    run_at: datetime | None
    max_attempts: int | None
    backoff_seconds: Duration | Sequence[Duration] | None
    """The pause after each failed attempt. The last one repeats."""
    unique_key: str | int | uuid.UUID | None
    """A queue merges waiting jobs with this key, tenant and type. It is also the event's `key`."""
    on_duplicate: Literal["replace", "join"] | None
    priority: Literal["high", "normal", "low"] | None


class NewJob:
    """A job for `add_many`, with the arguments of `add`. A task makes its own, with `job`."""

    def __init__(self, type: str, data: object = None, **options: Unpack[EventOptions]) -> None:
        self.type, self.data, self.options = type, data, options
        self.queue: str | None = None
        """The queue of its task, because no other has a handler for it."""


_ATTRIBUTES = ("subject", "time", "tenant")
_JOB_OPTIONS = (
    "delay_seconds",
    "run_at",
    "max_attempts",
    "backoff_seconds",
    "unique_key",
    "on_duplicate",
    "priority",
)
_OWN_FIELDS = {"specversion", "id", "source", "type", "data", "partitionkey", *_ATTRIBUTES}


def _as_extension(value: object) -> object:
    """CloudEvents has no lists, and only 32-bit integers, so the rest becomes text."""
    if isinstance(value, list | tuple):
        return ",".join(map(str, value)) or 0
    if isinstance(value, int | float):
        return int(value) if abs(value) < 2**31 and value == int(value) else f"{value:.3f}"
    return value


def _attributes(topic: str, kind: str, options: Mapping[str, Any]) -> dict[str, object]:
    unique_key, extensions = options.get("unique_key"), options.get("extensions") or {}
    key = unique_key if options.get("key") is None else options["key"]
    if not isinstance(kind, str):
        raise ValueError("pass its type as text, and then its data")
    for name, text in (("key", key), ("tenant", options.get("tenant"))):
        if not isinstance(text, str | None):
            raise ValueError(f'"{name}" must be text')
    if unique_key is not None and (not key or key != unique_key):
        raise ValueError('"unique_key" must be text that is not empty, with no other key set')
    for name in extensions:
        if name in _OWN_FIELDS or not re.fullmatch(r"[a-z0-9]+", name):
            raise ValueError(
                f'"{name}" is no name for an extension. Use its own option, or a-z, 0-9'
            )
    attributes = {
        "specversion": "1.0",
        "source": options.get("source") or f"/topics/{topic}",
        "type": kind,
        "partitionkey": key,
        **{name: options.get(name) for name in _ATTRIBUTES},
        **links_to_cause(options),
        **extensions,
    }
    for name in _JOB_OPTIONS:
        if options.get(name) is not None:
            attributes[name.replace("_", "")] = _as_extension(in_seconds(options[name]))
    return attributes


def encode_event(
    topic: str,
    kind: str,
    data: object,
    given: EventOptions,
    members: Mapping[str, object],
) -> tuple[str | None, bytes]:
    """Returns an event's id, and the event in the JSON format of CloudEvents.

    Args:
        members: What the request says about the event beside its attributes, such as `publishAt`.

    Raises:
        ArgumentError: CLIENT.EVENT_INVALID or CLIENT.ARGUMENT_INVALID
    """
    require_known(given, EventOptions.__optional_keys__)
    options: dict[str, Any] = dict(given)
    for name in ("id", "key", "unique_key"):
        if type(options.get(name)) in (int, uuid.UUID):
            options[name] = str(options[name])
    event_id, key = options.get("id"), options.get("idempotency_key")
    # With a key, Millrace makes the id. A random one would give a repeated call another body.
    if event_id is None and key is None:
        event_id = str(uuid.uuid4())
    try:
        fields = {
            **_attributes(topic, kind, options),
            "id": event_id,
            "idempotencyKey": key,
            **members,
        }
        event = {name: value for name, value in fields.items() if value is not None}
        if isinstance(data, bytes | bytearray | memoryview):
            event["data_base64"] = base64.b64encode(data).decode()
        elif data is not None:
            event["data"] = data
        return event_id, encode(event)
    except ValueError as error:
        raise ArgumentError("CLIENT.EVENT_INVALID", f"The event is invalid: {error}.") from error
