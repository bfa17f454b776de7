"""Sends events in the order of their calls. Calls that come together share a request."""

import math
import threading
import time
import uuid
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any, Protocol, TypeVar

from ._connection import BRIEF_SECONDS, DEFAULT_SECONDS, Connection, error_of, log, segment
from ._errors import Duration, MillraceError, PublishError, PublishTimeoutError, require, seconds_of
from ._events import EventOptions, Published, Scheduled, encode_event
from ._threads import Call, clock, spawn

T = TypeVar("T")

MAX_BATCH_EVENTS = 1_000
# Below nginx's default limit of 1 MiB. A larger event is sent alone.
_MAX_BATCH_BYTES = 512 * 1024
_BATCH = {"content-type": "application/cloudevents-batch+json"}


class Destination(Protocol):
    """The queue for which an event is meant. The topic's thread calls it, so the order holds."""

    @property
    def answered_at(self) -> float:
        """When Millrace has last answered a request of `prepare`."""

    def prepare(self, options: EventOptions) -> None:
        """Creates the queue if it is missing, and raises if it would not obey the options."""

    def forget(self) -> None:
        """Notes that the topic was deleted, so the next `prepare` must look again."""

    def notice(self, published: Published) -> None:
        """Sees each stored job before its caller does."""


class Pending(Call[T]):
    """An event whose caller waits."""

    def __init__(
        self,
        event: tuple[str | None, bytes],
        options: EventOptions,
        result_of: Callable[[Mapping[str, Any]], T],
        queue: Destination | None = None,
    ) -> None:
        super().__init__(math.inf)
        self._last_deadline = -math.inf
        self.event_id, self.json = event
        self.options, self.result_of, self.queue = options, result_of, queue
        self.declares_repeats = False
        self.may_recreate = queue is not None
        self.is_alone = False
        self.last_error: MillraceError | None = None
        # The number of attempts that may have stored it.
        self.doubts = 0
        self._first_attempt_at = 0.0

    def begin(self, connection: Connection, timeout: Duration | None) -> None:
        """Starts its timeout."""
        self._deadline = connection.deadline(timeout, brief=True)
        if connection.is_impatient(timeout):
            self._last_deadline = clock() + DEFAULT_SECONDS

    @property
    def deadline(self) -> float:
        """Creating a queue takes several requests, so each answer extends the brief default."""
        extended = self.queue.answered_at + BRIEF_SECONDS if self.queue else -math.inf
        return max(self._deadline, min(extended, self._last_deadline))

    def begin_attempt(self) -> bytes:
        """Returns the JSON to send. A repeat says so, and Millrace looks for its first copy."""
        self.doubts += 1
        if self.doubts == 1:
            # A monotonic clock may stop while the machine is suspended.
            self._first_attempt_at = time.time()
        if self.doubts == 1 or not self.declares_repeats:
            return self.json
        age = max(0, time.time() - self._first_attempt_at)
        return b'{"firstAttemptAgeSeconds":%.3f,%s' % (age, self.json[1:])

    def refuse(self, error: MillraceError) -> None:
        self.fail(self._described(PublishError(error.code, error.message), error))

    def timed_out(self) -> Exception:
        outcome = "may be stored" if self.doubts else "is not stored"
        reason = f" {self.last_error.message}" if self.last_error else ""
        message = f"Millrace has not confirmed the event in time, and it {outcome}.{reason}"
        error = PublishTimeoutError("CLIENT.TIMEOUT", message, transient=True)
        return self._described(error, self.last_error)

    def _described(self, error: PublishError, cause: MillraceError | None) -> PublishError:
        error.event_id, error.may_be_stored = self.event_id, self.doubts > 0
        if cause:
            error.status, error.problem = cause.status, cause.problem
            error.__cause__ = cause.__cause__
        return error


def pending_event(
    topic: str, kind: str, data: object, options: EventOptions, queue: Destination | None = None
) -> Pending[Published]:
    """Checks and encodes an event, or with `queue` a job. Raises ArgumentError."""

    def result_of(stored: Mapping[str, Any]) -> Published:
        place = stored["topic"], stored["partition"], stored["offset"]
        published = Published(stored["messageId"], stored["id"], *place, "duplicate" in stored)
        if queue:
            queue.notice(published)
        return published

    # A generated id already names this call. Your own id may have named earlier ones too.
    members = {} if options.get("id") is None else {"callId": str(uuid.uuid4())}
    event = encode_event(topic, kind, data, options, members)
    pending = Pending(event, options, result_of, queue)
    pending.declares_repeats = options.get("idempotency_key") is None
    return pending


class Publisher:
    """Has a thread for each topic and route with waiting events."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._changed = threading.Condition()
        self._waiting: dict[str, list[Pending[Any]]] = {}

    def publish(
        self, topic: str, kind: str, data: object, options: EventOptions, timeout: Duration | None
    ) -> Call[Published]:
        return self.send(topic, [pending_event(topic, kind, data, options)], timeout)[0]

    def send(
        self, topic: str, events: Sequence[Pending[Published]], timeout: Duration | None
    ) -> Sequence[Call[Published]]:
        self._add(f"/v1/topics/{segment(topic)}/events", events, timeout)
        return events

    def schedule(
        self,
        topic: str,
        kind: str,
        data: object,
        when: datetime | Duration,
        replace: bool,
        options: EventOptions,
        timeout: Duration | None,
    ) -> Call[Scheduled]:
        def result_of(stored: Mapping[str, Any]) -> Scheduled:
            # After a retry, the duplicate that it warns of may be this call's own event.
            if "warning" in stored and pending.doubts == 1:
                log.warning("%s", stored["warning"])
            at = datetime.fromisoformat(stored["publishAt"])
            return Scheduled(stored["messageId"], stored["id"], topic, at, "duplicate" in stored)

        require(not replace or options.get("id"), '"replace" needs an event with an "id".')
        members: dict[str, object] = (
            {"publishAt": when}
            if isinstance(when, datetime)
            else {"delaySeconds": max(seconds_of(when), 0)}
        )
        if replace:
            # Without a key, a late retry would fire a second time, or undo a newer call.
            key = options.get("idempotency_key") or str(uuid.uuid4())
            members.update(replace=True, idempotencyKey=key)
        event = encode_event(topic, kind, data, options, members)
        pending = Pending(event, options, result_of)
        self._add(f"/v1/topics/{segment(topic)}/scheduled-events", [pending], timeout)
        return pending

    def _add(self, path: str, events: Sequence[Pending[Any]], timeout: Duration | None) -> None:
        for pending in events:
            pending.begin(self._connection, timeout)
        with self._changed:
            if path not in self._waiting:
                spawn("publisher", lambda: self._run(path))
                self._waiting[path] = []
            self._waiting[path] += events
            self._changed.notify_all()

    def _run(self, path: str) -> None:
        """Has only one request under way, so no event overtakes one that needs a retry."""
        failures = 0
        # Until when each tenant is over its rate. The events of the others pass theirs.
        held: dict[object, float] = {}
        while batch := self._next_batch(path, held):
            try:
                deferred = self._send(path, batch)
            except Exception as error:  # Callers must not wait for a thread that has died.
                deferred = []
                for pending in batch:
                    pending.fail(error)
            common = None
            for pending, refusal in deferred:
                pending.last_error = refusal
                tenant = refusal.problem.get("tenant")
                if tenant and tenant == pending.options.get("tenant"):
                    held[tenant] = clock() + self._connection.backoff(refusal, 1)
                else:
                    common = refusal
            failures = failures + 1 if common else 0
            if common:
                # A longer pause would use up the timeout of a call that comes after the outage.
                longest = max(1, common.retry_after)
                time.sleep(min(self._connection.backoff(common, failures), longest))

    def _next_batch(self, path: str, held: Mapping[object, float]) -> list[Pending[Any]]:
        """Returns nothing when no event is left. The thread must then end."""
        with self._changed:
            while waiting := [each for each in self._waiting[path] if each.is_open]:
                self._waiting[path] = waiting
                batch: list[Pending[Any]] = []
                size, now = 0, clock()
                for pending in waiting:
                    if held.get(pending.options.get("tenant"), 0) > now:
                        continue
                    size += len(pending.json)
                    is_full = len(batch) == MAX_BATCH_EVENTS or size > _MAX_BATCH_BYTES
                    if batch and (is_full or batch[0].is_alone):
                        break
                    batch.append(pending)
                if batch:
                    return batch
                # It looks at least each second whether their callers have left.
                self._changed.wait(min(1, *(end - now for end in held.values() if end > now)))
            del self._waiting[path]
            return []

    def _send(
        self, path: str, batch: list[Pending[Any]]
    ) -> list[tuple[Pending[Any], MillraceError]]:
        """Makes one attempt. Returns the events that must wait before their next one, and why."""
        for pending in batch:
            try:
                if pending.queue:
                    pending.queue.prepare(pending.options)
            except MillraceError as error:
                if error.transient:
                    return [(each, error) for each in batch]
                pending.refuse(error)
        # The doubt is counted before the check, so a caller that has just left was told the truth.
        bodies = {pending: pending.begin_attempt() for pending in batch}
        if not (batch := [pending for pending in batch if pending.is_open]):
            return []
        try:
            body = b"[%s]" % b",".join(bodies[pending] for pending in batch)
            query = {"partial": len(batch) > 1 or None}
            answer = self._connection.attempt("POST", path, body, query=query, headers=_BATCH)
            if not isinstance(answer, dict) or len(answer.get("events", ())) != len(batch):
                raise error_of(200, None)
        except MillraceError as error:
            return self._recover(batch, error)
        deferred = []
        for pending, outcome in zip(batch, answer["events"], strict=True):
            # The `error` of a scheduled event's own state has no status.
            problem = outcome.get("error") or {}
            if "status" not in problem:
                pending.succeed(pending.result_of(outcome))
                continue
            refusal = error_of(problem["status"], problem, problem.get("retryAfterSeconds", 0))
            pending.doubts -= not refusal.may_be_stored
            # Millrace has stored no event that must stay behind one with these two statuses.
            if refusal.status in (429, 503):
                deferred.append((pending, refusal))
            else:
                pending.refuse(refusal)
        return deferred

    def _recover(
        self, batch: list[Pending[Any]], error: MillraceError
    ) -> list[tuple[Pending[Any], MillraceError]]:
        """Handles the error of a whole request."""
        for pending in batch:
            pending.doubts -= not error.may_be_stored
            if error.code == "CATALOG.TOPIC_NOT_FOUND" and pending.queue and pending.may_recreate:
                pending.may_recreate = False
                pending.queue.forget()
            # A proxy takes less than Millrace does, or a firewall dislikes one of the events.
            elif error.status in (400, 413) and len(batch) > 1:
                pending.is_alone = True
            elif not error.transient:
                pending.refuse(error)
        return [(pending, error) for pending in batch if error.transient]
