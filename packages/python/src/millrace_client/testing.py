"""Tests without a server: `FakeMillrace`, and `make_job` to call a handler alone."""

import asyncio
import base64
import sys
import uuid
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any, Self, TypeVar
from unittest import mock

from ._connection import Connection
from ._errors import JobNotFoundError, MillraceError, WaitTimeoutError, seconds_of
from ._events import Message, Published
from ._json import decode, encode
from ._publisher import Pending, Publisher
from ._queue import JobInfo, JobRef, Queue, _address_of
from ._results import Wait
from ._threads import Call
from ._work.failures import settlement_for
from ._work.handlers import Route, with_handlers
from ._work.job import Job

__all__ = ["FakeMillrace", "make_job"]

T = TypeVar("T")


class _Lease:
    is_stopping = False
    progress: object = None

    def report(self, value: object) -> Future[bool]:
        self.progress, stored = decode(encode(value)), Future[bool]()
        stored.set_result(True)
        return stored

    def abort_reason(self) -> None:
        return None


def _delivered(topic: str, event: Mapping[str, Any], offset: int = 0) -> dict[str, Any]:
    message_id = "msg_" + base64.b32encode(uuid.uuid4().bytes).decode().rstrip("=").lower()
    place = {"topic": topic, "partition": 0, "offset": offset}
    names = {"messageId": message_id, "key": event.get("partitionkey")}
    return {**place, **names, "event": event, "deliveryCount": 1}


def make_job[T](data: T, *, type: str = "test", attempts: int = 1) -> Job[T]:
    """A job with which a test can call a handler. Its `data` is not converted."""
    delivered = _delivered("test", {"type": type, "data": data})
    return Job({**delivered, "deliveryCount": attempts}, "test", _Lease())


@dataclass(eq=False)
class _Stored:
    queue: Queue
    delivered: Mapping[str, Any]
    due: datetime
    info: JobInfo

    def route(self) -> Route | None:
        """The application may add with another handle than the one that has the handlers."""
        queues = [self.queue, *(each for each in with_handlers if each.name == self.queue.name)]
        routes = (each._registered.route_of(self.info.type) for each in queues)
        return next(filter(None, routes), None)

    @contextmanager
    def running(self, route: Route) -> Iterator[Job[Any]]:
        lease, now = _Lease(), datetime.now(UTC).isoformat()
        # The handler gets a copy, as after a request.
        job = Job[Any](decode(encode(self.delivered)), self.queue.name, lease)
        default = self.queue._settings.get("retry", {}).get("max_attempts")
        job.is_last_attempt = str(job.event.get("maxattempts", default)) == "1"
        raw = {**self.info.raw, "startedAt": now, "finishedAt": now}
        self.info = replace(self.info, state="running", attempts=1)
        try:
            yield job
        except BaseException as error:
            failure = settlement_for(error)
            raw["debug"] = {"stack": failure.stack}
            self.info = replace(
                self.info, state="dead", error=failure.reason, progress=lease.progress, raw=raw
            )
            raise
        try:
            value = job.return_value
            result = None if value is None else decode(encode(route.write_result(value)))
            raw["resultKept"] = True
        except ValueError as error:
            result, raw["resultError"] = None, f"The worker cannot send the result: {error}"
        self.info = replace(
            self.info, state="completed", result=result, progress=lease.progress, raw=raw
        )


class _AfterJobs(Call[T]):
    """A call that first runs jobs on its caller's thread, in the way in which the caller waits."""

    def __init__(self, jobs: Iterator[tuple[_Stored, Route]], outcome: Any) -> None:
        super().__init__(0)
        self._jobs, self._get_outcome = jobs, outcome

    def wait(self) -> Any:
        for stored, route in self._jobs:
            with stored.running(route) as job:
                if not route.is_async:
                    route.run(job)
                elif "django.db" in sys.modules:
                    # This brings the ORM's calls back to the thread with the test's transaction.
                    from asgiref.sync import async_to_sync

                    async_to_sync(route.run_async)(job)
                else:
                    asyncio.run(route.run_async(job))
        return self._get_outcome()

    async def wait_async(self) -> Any:
        for stored, route in self._jobs:
            with stored.running(route) as job:
                if route.is_async:
                    await route.run_async(job)
                elif "django.db" in sys.modules:
                    from asgiref.sync import sync_to_async

                    await sync_to_async(route.run)(job)
                else:
                    route.run(job)
        return self._get_outcome()


class FakeMillrace:
    """Inside its `with` block, all clients of this process keep their jobs and events in memory.

    Values pass through JSON and their annotations as with a real worker, and middleware runs. Each
    job runs once, in the order in which it was added. There are no retries, priorities, limits,
    unique jobs, idempotency keys or lifespans. Only `add`, `add_many`, `result`, `get` and
    `publish` work. Any other call raises CLIENT.NOT_FAKED.

    Args:
        eager: Whether `add` runs its job before it returns, also a delayed one.

    Attributes:
        events: What `publish` has stored, oldest first.
    """

    def __init__(self, *, eager: bool = False) -> None:
        self.eager = eager
        self.events: list[Message[Any]] = []
        self._stored: list[_Stored] = []
        self._patches = ExitStack()

    def __enter__(self) -> Self:
        for owner, name, fake in (
            (Queue, "_send", lambda queue, jobs, _: [self._add(queue, each) for each in jobs]),
            (Queue, "_find", lambda queue, job, _: self._find(queue, job).info),
            (Queue, "_result", lambda queue, job, _: self._result(self._find(queue, job))),
            (Publisher, "send", lambda _, topic, events, __: self._publish(topic, events)),
            (Connection, "open", _refuse),
        ):
            self._patches.enter_context(mock.patch.object(owner, name, fake))
        return self

    def __exit__(self, *_: object) -> None:
        self._patches.close()

    @property
    def jobs(self) -> list[JobInfo]:
        """All jobs that were added, oldest first. `raw["queue"]` names the queue of each."""
        return [each.info for each in self._stored]

    def drain(self, *, delayed: bool = False) -> None:
        """Runs the jobs that are due, and those that they add. Raises a handler's exception.

        A job without a handler in this process stays. Time is that of `datetime.now`, so freezegun
        can move it.

        Args:
            delayed: Whether the jobs that are delayed now run too.
        """
        _AfterJobs[None](self._due(self._stored[:] if delayed else []), lambda: None).wait()

    async def drain_async(self, *, delayed: bool = False) -> None:
        """Like `drain`, for a test that runs on an event loop."""
        due = self._due(self._stored[:] if delayed else [])
        await _AfterJobs[None](due, lambda: None).wait_async()

    def _due(
        self, forced: Sequence[_Stored], only: bool = False
    ) -> Iterator[tuple[_Stored, Route]]:
        # The list grows during the loop.
        for each in forced if only else self._stored:
            is_due = each.due <= datetime.now(UTC) or each in forced
            if each.info.state in ("waiting", "delayed") and is_due and (route := each.route()):
                yield each, route

    def _add(self, queue: Queue, pending: Pending[Published]) -> Call[Published]:
        event, now = decode(pending.json), datetime.now(UTC)
        delivered = _delivered(queue.topic, event, len(self._stored))
        delay = event.get("delayseconds", seconds_of(queue._settings.get("delay_seconds", 0)))
        due = now + timedelta(seconds=float(delay))
        due = datetime.fromisoformat(event["runat"]) if "runat" in event else due
        message = Message[Any](delivered, queue.name)
        times = {"createdAt": now.isoformat(), "startedAt": None, "finishedAt": None}
        raw = {**delivered, **times, "queue": queue.name, "resultKept": False}
        info = JobInfo(
            message.id, message.type, message.data, "waiting", None, 0, None, None, None, raw
        )
        stored = _Stored(
            queue, delivered, due, replace(info, state="delayed") if due > now else info
        )
        self._stored.append(stored)
        return _AfterJobs(self._due([stored] * self.eager, only=True), lambda: _published(message))

    def _publish(
        self, topic: str, events: Sequence[Pending[Published]]
    ) -> Sequence[Call[Published]]:
        for each in events:
            self.events.append(Message(_delivered(topic, decode(each.json), len(self.events)), ""))
            each.succeed(_published(self.events[-1]))
        return events

    def _find(self, queue: Queue, job: JobRef) -> _Stored:
        job_id, _ = _address_of(job)
        for each in self._stored:
            if each.queue.name == queue.name and job_id in (
                each.info.id,
                each.delivered["event"].get("id"),
            ):
                return each
        raise JobNotFoundError("JOBS.NOT_FOUND", f"The fake has no job {job_id}.", status=404)

    def _result(self, stored: _Stored) -> Call[Any]:
        def outcome() -> Any:
            info = stored.info
            if not info.is_finished:
                message = f"The job is {info.state}, and nothing in this process would end it."
                raise WaitTimeoutError("CLIENT.WAIT_TIMEOUT", message)
            wait = Wait({}, 0)
            error = {"message": info.error}
            wait.end({**info.raw, "state": info.state, "result": info.result, "error": error})
            return wait.wait()

        return _AfterJobs(self._due([stored]), outcome)


def _published(message: Message[Any]) -> Published:
    event_id = message.event.get("id", message.id)
    return Published(message.id, event_id, message.topic, 0, message.offset, False)


def _refuse(_: Connection, method: str, path: str, *__: object, **___: object) -> Any:
    message = f"The fake cannot {method} {path}. Use a real Millrace: the fixture `millrace`."
    raise MillraceError("CLIENT.NOT_FAKED", message)
