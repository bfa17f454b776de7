"""Tells Millrace what became of leased jobs, in as few requests as possible."""

import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from .._connection import Connection, error_of, log
from .._errors import MillraceError
from .._json import encode
from .._threads import clock, spawn

MAX_JOBS = 1_000
"""The most jobs or receipts that Millrace allows in a request."""
# With its receipts and JSON's escapes, a request stays below Millrace's limit of 1 MiB.
_MAX_CONTENT_LENGTH = 250_000
_ATTEMPT_SECONDS = 10
_REFUSALS = (400, 403, 413)


def error_entry(error: object) -> bytes:
    """What an ack has in place of a return value, to say why that is missing."""
    return encode({"error": f"The worker cannot send the result: {error}"[:240]})


class Settlement(NamedTuple):
    """What a worker says about one job. `verb` names the route."""

    verb: str
    fields: tuple[tuple[str, object], ...] = ()
    progress: bytes | None = None
    result: bytes | None = None
    reason: str = ""
    stack: str = ""

    def simpler(self, refusal: MillraceError) -> Settlement | None:
        """What to send if Millrace or a firewall refuses this, so that the job still ends."""
        if self.progress:
            return self._replace(progress=None)
        if self.result:
            has_value = self.result.startswith(b'{"value"')
            return self._replace(result=error_entry(refusal) if has_value else None)
        if self.verb in ("ack", "extend") or not (self.stack or self.fields):
            return None
        verb = "reject" if self.verb == "reject" else "nack"
        return Settlement(verb, reason=self.reason or str(refusal)[:500])


@dataclass(eq=False, slots=True)
class Pending:
    """A settlement that waits for its final answer. Clear `is_open` to stop its retries.

    `on_saved` gets Millrace's answer and the time at which the successful request began.
    """

    receipt: str
    settlement: Settlement
    on_saved: Callable[[Mapping[str, Any], float], None]
    on_refused: Callable[[MillraceError], None]
    is_open: bool = True
    is_alone: bool = False


def _body_of(batch: list[Pending]) -> bytes:
    first = batch[0].settlement
    fields = {**dict(first.fields), "receipts": [each.receipt for each in batch]}
    if first.reason:
        fields["reasons"] = [each.settlement.reason for each in batch]
    if first.stack:
        fields["stacks"] = [each.settlement.stack for each in batch]
    members = [encode(fields)[1:-1]]
    if first.progress:
        members.append(b'"progress":%s' % first.progress)
    if first.result:
        members.append(
            b'"results":[%s]' % b",".join(each.settlement.result or b"" for each in batch)
        )
    return b"{%s}" % b",".join(members)


class Settler:
    """Settlements of one kind share a request, and each kind has a thread and a connection.

    So an extension never waits behind acks. Call `send` with the worker's lock. The callbacks run
    with it too, and `on_change` follows those of each response.
    """

    def __init__(
        self,
        connection: Connection,
        path: str,
        lock: threading.Condition,
        on_change: Callable[[], None],
    ) -> None:
        self._connection, self._path = connection, path
        self._lock, self._on_change = lock, on_change
        self._waiting: dict[object, list[Pending]] = {}

    def send(self, pending: Pending) -> None:
        verb, fields, progress, result, _, stack = pending.settlement
        kind = pending if pending.is_alone else (verb, fields, progress, not result, not stack)
        if kind not in self._waiting:
            spawn(verb, lambda: self._run(kind))
            self._waiting[kind] = []
        self._waiting[kind].append(pending)

    def _run(self, kind: object) -> None:
        failures = 0
        while batch := self._next_batch(kind):
            sent_at = clock()
            answers = self._attempt(batch)
            with self._lock:
                again = [
                    self._conclude(*each, sent_at) for each in zip(batch, answers, strict=True)
                ]
                self._waiting[kind][:0] = [
                    each for each, error in zip(batch, again, strict=True) if error
                ]
                self._on_change()
            error = next(filter(None, again), None)
            failures = failures + 1 if error else 0
            if error:
                pause = self._connection.backoff(error, failures)
                # A lease must not run out during a pause, although Millrace is back.
                time.sleep(min(pause, _seconds_for(batch[0].settlement) / 4))

    def _next_batch(self, kind: object) -> list[Pending]:
        """Returns nothing when no settlement is left. The thread must then end."""
        with self._lock:
            waiting = [pending for pending in self._waiting[kind] if pending.is_open]
            count = length = 0
            for pending in waiting[:MAX_JOBS]:
                settlement = pending.settlement
                length += len(settlement.result or settlement.stack) + len(settlement.reason)
                if count and length > _MAX_CONTENT_LENGTH:
                    break
                count += 1
            self._waiting[kind] = waiting[count:]
            if not waiting:
                del self._waiting[kind]
            return waiting[:count]

    def _attempt(self, batch: list[Pending]) -> list[Mapping[str, Any] | MillraceError]:
        """Makes one request, and returns the answer for each receipt."""
        first = batch[0].settlement
        try:
            path, seconds = f"{self._path}/{first.verb}", _seconds_for(first)
            body = self._connection.attempt("POST", path, _body_of(batch), seconds=seconds)
        except MillraceError as error:
            # If no receipt is accepted, the response is a problem with the results in it.
            if "results" not in error.problem:
                return [error] * len(batch)
            body = error.problem
        results = body.get("results", ()) if isinstance(body, Mapping) else ()
        if len(results) != len(batch):
            return [error_of(200, None)] * len(batch)
        return [
            error_of(each["problem"]["status"], each["problem"]) if "problem" in each else each
            for each in results
        ]

    def _conclude(
        self, pending: Pending, answer: Mapping[str, Any] | MillraceError, sent_at: float
    ) -> MillraceError | None:
        """Returns a transient error if the settlement must be sent again as it is."""
        if not pending.is_open:
            return None
        if not isinstance(answer, MillraceError):
            pending.is_open = False
            pending.on_saved(answer, sent_at)
        elif answer.transient:
            return answer
        elif answer.status in _REFUSALS and not pending.is_alone:
            # The content of another job in its request may be the cause.
            pending.is_alone = True
            self.send(pending)
        elif answer.status in _REFUSALS and (simpler := pending.settlement.simpler(answer)):
            log.warning(
                "A job's %s was refused, and is sent in a simpler form: %s",
                pending.settlement.verb,
                answer,
            )
            pending.settlement = simpler
            self.send(pending)
        else:
            pending.is_open = False
            pending.on_refused(answer)
        return None


def _seconds_for(settlement: Settlement) -> float:
    """If the connection of an extension hangs, its timeout must leave time for another one."""
    lease = dict(settlement.fields).get("leaseSeconds")
    return min(max(2, lease / 3), _ATTEMPT_SECONDS) if isinstance(lease, int) else _ATTEMPT_SECONDS
