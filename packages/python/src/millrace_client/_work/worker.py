"""Leases jobs, runs their handlers, and reports each result (docs/design/python-client.md)."""

import asyncio
import math
import os
import random
import socket
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from concurrent import futures
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any, Self, TypedDict

from .._connection import Connection, error_of, log, segment
from .._errors import (
    Duration,
    JobAbortedError,
    MillraceError,
    Retry,
    in_seconds,
    require,
    require_known,
    seconds_of,
)
from .._json import encode
from .._threads import clock, spawn
from .failures import chain_of, settlement_for, stack_of
from .handlers import Function, Registered, Route
from .job import Job
from .lease import Lease
from .prefetch import START_WITHIN_SECONDS, Prefetch
from .runner import Runner
from .settler import MAX_JOBS, Pending, Settlement, Settler, error_entry

# A poll is short, because a stopping worker must let it finish: its response may contain leases.
_POLL_SECONDS = 2
# The first polls do not wait at all, and the worker watches between them. So one that a test has
# started stops at once. Later, that would wake all idle workers for each job.
_SHORT_POLLS = 100
# After some empty polls, the worker watches instead. That leases nothing, so a stop ignores it.
_IDLE_AFTER_POLLS = 5
_WATCH_SECONDS = 20
# Among many idle workers, some then have a poll open, and Millrace need not wake the others.
_IDLE_POLL_CHANCE = 0.25
_SILENCE_SECONDS = 10
_TICK_SECONDS = 0.05
_DEFAULT_TIMEOUT_SECONDS = 900
# A stopping worker tries no longer than this to save a result.
_GIVE_UP_SECONDS = 30
# After the grace period, a handler has this long to end, and its result this long to be saved.
_AFTER_GRACE_SECONDS = 2
# A handler that runs this long beyond its timeout ends the worker.
_STUCK_SECONDS = 30
# A program that exits while it has left handlers behind has this long for that.
_EXIT_SECONDS = 5
_BREAKER_OPEN = "too-many-failures"
_WARN_EVERY_SECONDS = 60
_MAX_WARNINGS = 10

_ACK, _RELEASE = Settlement("ack"), Settlement("release")


class WorkOptions(TypedDict, total=False):
    """The options of one worker."""

    concurrency: int
    """Handlers that run at one time. Default: 1."""
    prefetch: int
    """The most jobs that a worker with quick handlers holds beyond that. Default: 500."""
    lease_seconds: Duration
    """How long a dead worker's jobs wait. It does not limit a handler. Default: the queue's."""
    timeout_seconds: Duration
    """How long a handler may take; `math.inf`: no limit. Default: 900, or a longer lease."""
    grace_seconds: Duration
    """How long a stop waits for running handlers before it aborts them. Default: 20."""
    unhandled_seconds: Duration
    """How long a job without a handler waits for a newer worker. Default: 3600."""
    worker_name: str
    """The name that attempts and dead letters show. Default: `host:pid`."""


def _checked(given: WorkOptions) -> Mapping[str, Any]:
    require_known(given, WorkOptions.__optional_keys__)
    options = {name: in_seconds(value) for name, value in given.items()}
    for name, least, most in (
        ("concurrency", 1, 100_000),
        ("prefetch", 0, MAX_JOBS),
        ("lease_seconds", 1, 43_200),
        ("unhandled_seconds", 1, 604_800),
    ):
        value = options.get(name, least)
        is_valid = isinstance(value, int) and least <= value <= most
        require(is_valid, f"Set {name} to a whole number from {least} to {most}.")
    require(options.get("timeout_seconds", 1) > 0, "Set timeout_seconds above 0.")
    require(options.get("grace_seconds", 0) >= 0, "Set grace_seconds to 0 or more.")
    return options


@dataclass(eq=False, slots=True)
class _Held:
    """A job from its arrival until its result is saved. It waits, then runs, then has a result."""

    job: Job[Any]
    lease: Lease
    route: Route | None
    is_alone: bool
    may_prefetch: bool
    max_result_bytes: int | None
    # The deadline of its present phase.
    give_up_at: float = math.inf
    started_at: float | None = None
    result: Pending | None = None
    # Set at its timeout: the failure that says where its handler was then.
    overdue: Settlement | None = None
    # Whether the worker has ended without waiting any longer for its handler.
    is_left_behind: bool = False


class Worker:
    """A running worker. The end of its `with` block stops it, and waits for that.

    One thread polls, one keeps the deadlines, and others send the results. None of them runs a
    handler, so a handler that computes or blocks keeps its lease. One lock guards all their state.
    A job goes back to its queue only when its handler has ended, or with the end of the process.
    """

    def __init__(
        self,
        connection: Connection,
        queue: str,
        ensure: Callable[[], object],
        registered: Registered,
        options: WorkOptions,
        loop: asyncio.AbstractEventLoop | None = None,
    ) -> None:
        self._connection, self._queue, self._options = connection, queue, _checked(options)
        self._path = f"/v1/queues/{segment(queue)}"
        require(registered.routes, "The queue has no handler. Import the module that has them.")
        self._routes = {kind: registered.route_of(kind) for kind in registered.routes}
        self._concurrency = options.get("concurrency", 1)
        self._lock = threading.Condition()
        self._settler = Settler(connection, self._path, self._lock, self._advance)
        self._prefetch = Prefetch(options.get("prefetch", 500))
        self._runner = Runner(loop)
        self._held: set[_Held] = set()
        self._waiting: deque[_Held] = deque()
        self._running = 0
        self._may_prefetch = False
        self._is_leasing = False
        self._is_stopping = False
        self._grace_ends_at = self._exit_by = math.inf
        self._failure: Exception | None = None
        self._stall: str | None = None
        self._warned: set[str] = set()
        self._warned_at = -math.inf
        self._ended = futures.Future[None]()
        self._ended.set_running_or_notify_cancel()
        self._is_drained = threading.Event()
        self._short_polls = _SHORT_POLLS
        # `dictConfig` disables all loggers that exist, unless it is told not to.
        log.disabled = False
        spawn("lifespan", partial(self._live, registered.lifespans, ensure))
        spawn("deadlines", self._keep_deadlines)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        self.wait()

    def stop(self, grace_seconds: Duration | None = None) -> None:
        """Begins to stop, and returns at once. A later call can only shorten the grace period.

        Running handlers have that long to finish. Then they are aborted, and the job of each that
        raises goes back without using an attempt. Two seconds later, the worker ends without the
        rest.
        """
        grace = (
            self._options.get("grace_seconds", 20)
            if grace_seconds is None
            else seconds_of(grace_seconds)
        )
        require(grace >= 0, "Set grace_seconds to 0 or more.")
        with self._lock:
            self._grace_ends_at = min(self._grace_ends_at, clock() + grace)
            if self._is_stopping:
                return
            self._is_stopping = True
            log.info(
                "The worker of %s stops. Its running jobs (%d) have %g s to finish.",
                self._queue,
                self._running,
                grace,
            )
            for held in self._held:
                if held.result:
                    self._limit_saving(held)
                # A stuck handler must count as a crash, or its job would end workers for ever.
                elif not held.is_left_behind:
                    held.lease.announce_stop()
            self._advance()

    def wait(self, timeout: Duration | None = None) -> bool:
        """Waits until the worker has ended, and returns False if the timeout passes first.

        Raises:
            MillraceError: The error that has ended it, such as a revoked key or a deleted queue.
        """
        if not futures.wait([self._ended], in_seconds(timeout)).done:
            return False
        self._ended.result()
        return True

    def _live(self, lifespans: Sequence[Function], ensure: Callable[[], object]) -> None:
        try:
            with self._runner.within(lifespans):
                spawn("poll", partial(self._guarded, self._poll, ensure))
                self._is_drained.wait()
        except BaseException as error:  # A lifespan may call `sys.exit()`.
            self._fail(error if isinstance(error, Exception) else RuntimeError(repr(error)))
        if self._failure:
            self._ended.set_exception(self._failure)
        else:
            self._ended.set_result(None)

    def _left_behind(self) -> list[tuple[str, str, Settlement]]:
        """What to say about each job whose handler still runs, once this process has ended."""
        with self._lock:
            return [
                (self._path, held.lease.receipt, held.overdue or _RELEASE)
                for held in self._held
                if held.is_left_behind
            ]

    def _guarded(self, work: Callable[..., None], *arguments: object) -> None:
        try:
            work(*arguments)
        except Exception as error:
            self._fail(error)

    def _fail(self, error: Exception) -> None:
        """It logs at once, because a program may wait for its worker only when it shuts down."""
        with self._lock:
            if self._failure is None:
                self._failure = error
                unexpected = None if isinstance(error, MillraceError) else error
                log.error(
                    "The worker of %s cannot go on: %s", self._queue, error, exc_info=unexpected
                )
            self.stop()

    # Leasing

    def _poll(self, ensure: Callable[[], object]) -> None:
        is_ready, failures, empty_polls = False, 0, 0
        while not self._is_stopping:
            try:
                # Only at the start: a deleted queue that came back would repeat all events.
                if not is_ready:
                    ensure()
                    is_ready = True
                    log.info("The worker of %s is ready.", self._queue)
                if self._should_poll(empty_polls):
                    empty_polls = 0 if self._lease_jobs() else empty_polls + 1
                failures = 0
            except MillraceError as error:
                # A watch outlasts the stop, and so may outlast the queue of a test.
                if not (error.transient or self._is_stopping):
                    raise
                failures += 1
                pause = self._connection.backoff(error, failures)
                with self._lock:
                    self._lock.wait_for(lambda: self._is_stopping, pause)

    def _should_poll(self, empty_polls: int) -> bool:
        """An idle worker first waits for a job without leasing it."""
        if self._short_polls:
            return not empty_polls or "ready" in self._receive(_WATCH_SECONDS, max=0)
        if empty_polls < _IDLE_AFTER_POLLS or self._held:
            return True
        is_ready = "ready" in self._receive(_WATCH_SECONDS, max=0)
        return is_ready or random.random() < _IDLE_POLL_CHANCE

    def _lease_jobs(self) -> bool:
        """Waits for room, and then polls once. Returns whether that has brought jobs."""
        with self._lock:
            while not (self._is_stopping or (room := self._room())):
                self._lock.wait()
            if self._is_stopping:
                return False
            self._is_leasing = True
            slots = min(room, self._concurrency - self._running)
        try:
            asked_at = clock()
            seconds = 0 if self._short_polls else _POLL_SECONDS
            self._short_polls = max(0, self._short_polls - 1)
            received = self._receive(seconds, max=slots, prefetch=room - slots or None)
            with self._lock:
                self._accept(received, asked_at)
            return bool(received["messages"])
        finally:
            self._is_leasing = False

    def _room(self) -> int:
        """How many jobs to ask for now. A job counts until its result is saved."""
        if self._waiting or self._running >= self._concurrency:
            return 0
        if any(held.is_alone for held in self._held):
            return 0
        may_prefetch = self._may_prefetch and all(held.may_prefetch for held in self._held)
        ahead = self._prefetch.count(clock()) if may_prefetch else 0
        room = min(MAX_JOBS, self._concurrency + ahead - len(self._held))
        # Results that are about to be saved make room for a larger request.
        return room if room > min(ahead, MAX_JOBS) / 4 else 0

    def _receive(self, seconds: float, **counts: int | None) -> Mapping[str, Any]:
        name = self._options.get("worker_name") or f"{socket.gethostname()}:{os.getpid()}"
        lease = self._options.get("lease_seconds")
        fields = {**counts, "waitSeconds": seconds, "leaseSeconds": lease, "worker": name[:200]}
        body = {name: value for name, value in fields.items() if value is not None}
        limit = seconds + _SILENCE_SECONDS
        received = self._connection.attempt("POST", f"{self._path}/receive", body, seconds=limit)
        if not isinstance(received, dict) or "messages" not in received:
            raise error_of(200, None)
        stall = received["reason"] if received.get("status") == "stalled" else None
        if stall and stall != self._stall:
            state = "failing" if stall == _BREAKER_OPEN else "stalled"
            log.warning("The queue %s is %s. %s", self._queue, state, received["message"])
        # An open circuit breaker still hands out jobs as probes. Their success shows its end.
        may_be_probe = "ready" in received or received["messages"]
        if stall or self._stall != _BREAKER_OPEN or not may_be_probe:
            self._stall = stall
        return received

    def _accept(self, received: Mapping[str, Any], asked_at: float) -> None:
        now, may_prefetch = clock(), "mayPrefetch" in received
        for delivered in received["messages"]:
            self._may_prefetch = may_prefetch
            lease = Lease(delivered, self._settler, self._lock, asked_at, now)
            job = Job[Any](delivered, self._queue, lease)
            route = self._routes.get(job.type) or self._routes.get(None)
            held = _Held(
                job,
                lease,
                route,
                "alone" in delivered,
                may_prefetch,
                received.get("maxResultBytes"),
            )
            self._held.add(held)
            if route is None:
                self._decline(held, now)
                continue
            if self._running + len(self._waiting) >= self._concurrency:
                held.give_up_at = now + START_WITHIN_SECONDS
            self._waiting.append(held)
        # The thread of the deadlines sleeps while the worker has no job.
        self._lock.notify_all()
        self._advance()

    def _decline(self, held: _Held, now: float) -> None:
        """Releases a job without a handler, so that another worker can take it."""
        seconds = self._options.get("unhandled_seconds", 3_600)
        kind = encode(held.job.type[:120]).decode()
        reason = f'The worker of "{self._queue}" has no handler for the type {kind}.'
        if now - self._warned_at >= _WARN_EVERY_SECONDS:
            self._warned, self._warned_at = set(), now
        # Publishers choose the types, so there may be many.
        if len(self._warned) < _MAX_WARNINGS and reason not in self._warned:
            self._warned.add(reason)
            log.warning(
                "%s Such jobs wait %d s for another worker, and then are dead.", reason, seconds
            )
        # It counts as a quick job, so that the worker gets through many of them.
        self._prefetch.finished(now, now)
        self._settle(
            held, Settlement("release", (("reason", reason), ("unhandledSeconds", seconds)))
        )

    # Running

    def _advance(self) -> None:
        """Starts or releases the jobs that need wait no longer, in their order."""
        now = clock()
        while self._waiting:
            held = self._waiting[0]
            is_late = now >= held.give_up_at
            if is_late:
                self._prefetch.missed(held.give_up_at, now)
            if is_late or self._is_stopping or held.job.aborted:
                self._settle(self._waiting.popleft(), _RELEASE)
            # A job that may end the process starts only when the results of all others are saved.
            elif self._running >= self._concurrency or (held.is_alone and len(self._held) > 1):
                return
            elif held.lease.is_fresh(now):
                self._start(self._waiting.popleft(), now)
            else:
                return held.lease.extend_if_due(now)
        self._lock.notify_all()

    def _start(self, held: _Held, now: float) -> None:
        assert held.route
        on_end = partial(self._guarded, self._handler_ended, held)
        try:
            self._runner.start(held.route, held.job, held.lease, self._running + 1, on_end)
        except RuntimeError as error:  # The loop is closed, or the system allows no further thread.
            self._settle(held, _RELEASE)
            return self._fail(error)
        held.started_at, held.give_up_at = now, now + self._timeout_of(held)
        self._running += 1

    def _timeout_of(self, held: _Held) -> float:
        default = max(_DEFAULT_TIMEOUT_SECONDS, held.lease.seconds)
        return float(self._options.get("timeout_seconds", default))

    def _handler_ended(self, held: _Held, error: BaseException | None) -> None:
        settlement = _RELEASE
        try:
            settlement = self._success(held) if error is None else self._failure_of(held, error)
        finally:
            with self._lock:
                self._running -= 1
                self._prefetch.finished(held.started_at or 0, clock())
                self._settle(held, settlement)
                self._advance()

    def _success(self, held: _Held) -> Settlement:
        """A value that cannot be sent must not fail a job whose work is done."""
        value = held.job.return_value
        if value is None or not held.max_result_bytes:
            return _ACK
        try:
            assert held.route
            json = encode(held.route.write_result(value), held.max_result_bytes)
            return Settlement("ack", result=b'{"value":%s}' % json)
        except ValueError as error:
            return Settlement("ack", result=error_entry(error))

    def _failure_of(self, held: _Held, error: BaseException) -> Settlement:
        reason, job = held.lease.abort_reason(), held.job
        settlement = settlement_for(error)
        is_abort = any(
            each is reason or isinstance(each, asyncio.CancelledError)
            for each in chain_of(error)[:2]
        )
        if isinstance(error, asyncio.CancelledError) and not reason and self._is_stopping:
            # The end of `asyncio.run` cancels all tasks.
            return _RELEASE
        if reason and settlement.verb == "nack":
            if reason.code == "CLIENT.HANDLER_TIMEOUT":
                # The traceback shows where the handler was at that time.
                return settlement._replace(reason=reason.message) if is_abort else settlement
            # Many libraries answer an abort with an error of their own.
            if is_abort or reason.code == "CLIENT.WORKER_STOPPED":
                log.info("The handler of %s has ended early: %s", job.id, reason)
                return _RELEASE
        name = f"{job.id} ({job.type}) of {self._queue}"
        if held.route and not held.route.retries(error):
            log.error("%s is dead, because retry_on lacks its error.", name, exc_info=error)
            return settlement._replace(verb="reject")
        if settlement.verb == "reject":
            log.error("%s is rejected, and so dead: %s", name, error, exc_info=error.__cause__)
        elif isinstance(error, Retry):
            log.warning("Attempt %d of %s asks for a retry: %s", job.attempts, name, error)
        elif settlement.verb == "nack":
            log.error("Attempt %d of %s has failed.", job.attempts, name, exc_info=error)
        return settlement

    # Saving

    def _settle(self, held: _Held, settlement: Settlement) -> None:
        if settlement.verb == "ack" and self._stall == _BREAKER_OPEN:
            self._stall = None
        progress = held.lease.end()
        # Only a queue that keeps results keeps the progress of a completed job.
        if progress and (settlement.verb != "ack" or held.max_result_bytes):
            settlement = settlement._replace(progress=progress)
        on_saved, on_refused = partial(self._saved, held), partial(self._unsaved, held)
        held.result = Pending(held.lease.receipt, settlement, on_saved, on_refused)
        held.give_up_at, held.is_left_behind = math.inf, False
        if self._is_stopping:
            self._limit_saving(held)
        self._settler.send(held.result)

    def _limit_saving(self, held: _Held) -> None:
        """Only a stopping worker gives up. A running one keeps trying through any outage."""
        seconds = min(max(held.lease.seconds, _AFTER_GRACE_SECONDS), _GIVE_UP_SECONDS)
        held.give_up_at = clock() + seconds

    def _saved(self, held: _Held, answer: Mapping[str, Any], _: float) -> None:
        self._held.discard(held)
        if "resultError" in answer:
            log.error("The result of %s is not kept: %s", held.job.id, answer["resultError"])

    def _unsaved(self, held: _Held, error: object) -> None:
        self._held.discard(held)
        # After a lost lease, which is logged already, only an ack could have counted.
        if held.result and (held.result.settlement.verb == "ack" or not held.lease.is_lost):
            verb = held.result.settlement.verb
            log.error(
                "The %s of %s is not saved, so it may run again: %s", verb, held.job.id, error
            )

    # Deadlines

    def _keep_deadlines(self) -> None:
        """Outlives the worker while it has left handlers behind, so that their jobs stay leased."""
        while True:
            with self._lock:
                self._lock.wait_for(lambda: self._held or self._is_stopping)
                now = clock()
                for held in list(self._held):
                    self._guarded(self._check_deadlines, held, now)
                self._guarded(self._advance)
                self._end_if_finished(now)
                if self._is_drained.is_set() and not self._held:
                    return self._runner.close()
                if now >= self._exit_by:
                    log.error("Python waits for a thread of a handler, so the worker ends it.")
                    os._exit(1)
            time.sleep(_TICK_SECONDS)

    def _check_deadlines(self, held: _Held, now: float) -> None:
        past_grace = now - self._grace_ends_at
        if held.result:
            if now >= held.give_up_at or (
                past_grace >= 2 * _AFTER_GRACE_SECONDS and not self._is_drained.is_set()
            ):
                held.result.is_open = False
                self._unsaved(held, "Millrace has not answered before the worker's end.")
            return
        held.lease.extend_if_due(now)
        if held.started_at is None or held.is_left_behind:
            return
        if past_grace >= 0:
            held.lease.abort("CLIENT.WORKER_STOPPED", "The worker stops, and hands the job back.")
        if past_grace >= _AFTER_GRACE_SECONDS:
            held.is_left_behind = True
            log.warning(
                "The handler of %s still runs. Its job returns after the process has ended.",
                held.job.id,
            )
        elif now >= held.give_up_at:
            self._time_out(held, now)

    def _time_out(self, held: _Held, now: float) -> None:
        """Nothing can end a thread. If it runs on, only the end of the process frees its job."""
        seconds = self._timeout_of(held)
        name = f"{held.job.id} ({held.job.type[:120]})"
        if held.overdue:
            held.is_left_behind = True
            message = f"The handler of {name} runs on after its timeout, so the process must end."
            return self._fail(JobAbortedError("CLIENT.HANDLER_TIMEOUT", message))
        message = f"The handler took more than {seconds:g} s. For long work, raise timeout_seconds."
        stack = stack_of(held.lease.thread, message)
        held.overdue = Settlement("nack", reason=message, stack=stack)
        held.give_up_at = now + min(max(seconds, 5), _STUCK_SECONDS)
        log.error("%s: %s", name, stack or message)
        held.lease.abort("CLIENT.HANDLER_TIMEOUT", message)

    def _limit_exit(self) -> None:
        """A process that never ends would keep its jobs, and no supervisor would replace it."""
        self._exit_by = clock() + _EXIT_SECONDS

    def _end_if_finished(self, now: float) -> None:
        if not self._is_stopping or self._is_drained.is_set():
            return
        awaits_poll = self._is_leasing and now < self._grace_ends_at + _AFTER_GRACE_SECONDS
        if awaits_poll or not all(held.is_left_behind for held in self._held):
            return
        if self._held:
            # Unlike `atexit`, this hook runs before Python waits for the program's threads.
            with suppress(
                AttributeError, RuntimeError
            ):  # It is private, and refuses during an exit.
                threading._register_atexit(self._limit_exit)  # type: ignore[attr-defined]
        self._is_drained.set()
