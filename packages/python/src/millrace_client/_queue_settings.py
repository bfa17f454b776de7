"""A queue's settings, and how a missing queue is created with them."""

import copy
import math
import re
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal, TypedDict

from ._connection import ATTEMPT_SECONDS, Connection, log, segment
from ._errors import Duration, MillraceError, UnavailableError, in_seconds, require_known
from ._threads import clock

ID_TAKEN = "SUBSCRIPTIONS.ID_TAKEN"
_NO_QUEUE = "SUBSCRIPTIONS.NOT_FOUND"
_NO_TOPIC = "CATALOG.TOPIC_NOT_FOUND"
# Millrace's modules learn of a new topic or queue within a moment, which needs no warning.
_QUIET_ROUNDS = 10


class RetrySettings(TypedDict, total=False):
    """How often a job is tried, and after which pauses."""

    max_attempts: int | None
    backoff_seconds: Sequence[Duration]
    max_lost_leases: int | None


class Limit(TypedDict, total=False):
    """The limits of each tenant, or of each key."""

    concurrency: int | None
    max_per_second: float | None


class Debounce(TypedDict, total=False):
    """How long a key must be quiet, and its longest wait."""

    seconds: Duration
    max_seconds: Duration


class QueueSettings(TypedDict, total=False):
    """The settings with which a missing queue is created: those of REST, in snake case."""

    topic: str
    """Default: the queue's name."""
    start: str | Mapping[str, object]
    """Default: `resume`, which is `earliest` unless a queue of this name was deleted."""
    filter: Mapping[str, object]
    transform: Mapping[str, object]
    tenant: str
    all_tenants: bool
    raw: bool
    update: bool
    """Whether these settings also change an existing queue. Default: under `millrace dev`."""
    lease_seconds: Duration
    delay_seconds: Duration
    retry: RetrySettings
    ordering: Literal["none", "key", "partition", "key-or-partition"]
    priorities: bool
    concurrency: int
    """The jobs that all workers together may run at a time."""
    max_per_second: float | None
    per_tenant: Limit | None
    per_key: Limit | None
    debounce: Debounce | None
    dead_letter_topic: str | None
    outcome_topic: str | None
    share_outcomes: bool
    result_seconds: Duration | None
    """Default: an hour."""
    max_result_bytes: int
    breaker_threshold: int | None


def conflict(name: str, has: str) -> MillraceError:
    """The error for a subscription that is not the wanted queue."""
    message = f'The subscription "{name}" exists with {has}. Match that, or use another name.'
    return MillraceError("CLIENT.QUEUE_CONFLICT", message)


def _camel_case(value: Any) -> Any:
    if not isinstance(value, Mapping):
        return in_seconds(value)
    return {
        re.sub("_(.)", lambda match: match[1].upper(), name): _camel_case(each)
        for name, each in value.items()
    }


def _unless(code: str, request: Callable[[], Any]) -> Any:
    try:
        return request()
    except MillraceError as error:
        if error.code != code:
            raise
        return None


class Definition:
    """Creates a queue and its topic. Callers may race, or die at any step."""

    def __init__(self, connection: Connection, name: str, settings: QueueSettings) -> None:
        require_known(settings, QueueSettings.__optional_keys__)
        self._connection, self._name, self._id = connection, name, segment(name)
        self._deadline = math.inf
        self.answered_at = -math.inf
        """When the last step of `ensure` has succeeded."""
        rest: dict[str, Any] = dict(settings)
        self._update = rest.pop("update", None)
        # The keys in these are the user's own, so they keep their spelling.
        self._wanted: dict[str, Any] = {
            n: rest.pop(n) for n in ("topic", "tenant", "filter", "transform") if n in rest
        }
        at_creation = {n: rest.pop(n) for n in ("start", "all_tenants", "raw") if n in rest}
        self._wanted["queue"] = _camel_case(rest)
        self._new = {
            "id": name,
            "kind": "queue",
            "topic": name,
            "start": "resume",
            **_camel_case(at_creation),
            **self._wanted,
            "queue": {"resultSeconds": 3_600, **self._wanted["queue"]},
        }

    def until(self, deadline: float) -> Definition:
        """The same definition, with requests that end by a deadline."""
        limited = copy.copy(self)
        limited._deadline = deadline
        return limited

    def ensure(self) -> Mapping[str, Any]:
        """Makes one attempt, and returns the queue's `topic`, `tenant` and `priorities`.

        An existing queue needs only the scope `consume`.
        """
        for round_ in range(_QUIET_ROUNDS):
            time.sleep(round_ * 0.05)
            if not (found := self._compare()):
                self._create()
            elif found.get("conflict"):
                raise conflict(self._name, found["conflict"])
            elif self._is_ready():
                return self._reconcile(found)
        raise UnavailableError(
            _NO_QUEUE, f'The queue "{self._name}" is not ready yet.', transient=True
        )

    def ensure_for_work(self) -> None:
        """Like `ensure`, but refuses an ordering, filter or transform that the queue never had."""
        if refusal := self.ensure().get("refusal"):
            raise MillraceError("CLIENT.QUEUE_CONFLICT", refusal)

    def _send(self, method: str, path: str, body: object = None, **options: Any) -> Any:
        seconds = min(ATTEMPT_SECONDS, self._deadline - clock())
        answer = self._connection.attempt(method, path, body, seconds=seconds, **options)
        self.answered_at = clock()
        return answer

    def _compare(self) -> Any:
        path = f"/v1/subscriptions/{self._id}/compare"
        return _unless(_NO_QUEUE, lambda: self._send("POST", path, self._wanted))

    def _create(self) -> None:
        try:
            # PUT would replace a queue that somebody has just created.
            self._send("POST", "/v1/subscriptions", self._new)
        except MillraceError as error:
            # Either another caller was faster, or the key may not see the holder of the id.
            if error.code == ID_TAKEN and self._compare():
                return
            if error.code == _NO_TOPIC:
                return self._create_topic(self._new["topic"], error)
            if error.code == "SUBSCRIPTIONS.OUTCOME_TOPIC_MISSING":
                return self._create_topic(self._new["queue"]["outcomeTopic"], error)
            error.message = f'Cannot create the queue "{self._name}": {error.message}'
            raise

    def _create_topic(self, topic: str, missing: MillraceError) -> None:
        path = f"/v1/topics/{segment(topic)}"
        # An operator decides about adopting a topic, and about one that Kafka has lost.
        if not (found := _unless(_NO_TOPIC, lambda: self._send("GET", path))):
            # If it is busy, another caller is creating it.
            _unless("TOPICS.BUSY", lambda: self._send("PUT", path, {}, query={"adopt": False}))
        elif found.get("status") == "missing":
            raise missing

    def _is_ready(self) -> bool:
        try:
            self._send("GET", f"/v1/queues/{self._id}/peek?limit=0")
        except MillraceError as error:
            if error.code == _NO_QUEUE:
                return False
            # A key that may not read the queue need not wait for it.
            if error.status != 403:
                raise
        return True

    def _reconcile(self, found: Mapping[str, Any]) -> Mapping[str, Any]:
        updates = found.get("isDevelopment") if self._update is None else self._update
        if found.get("patch") and updates:
            self._send("PATCH", f"/v1/subscriptions/{self._id}", found["patch"])
            return {**found, **self._wanted["queue"], "refusal": None}
        if found.get("warning"):
            log.warning("%s", found["warning"])
        return found
