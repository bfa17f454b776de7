"""The few tools with which blocking callers and asyncio share one core of threads."""

import asyncio
import math
import os
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from functools import partial

clock = partial(time.monotonic)
"""The seconds of all deadlines. The `partial` keeps freezegun from stopping it in a test."""


def spawn(name: str, work: Callable[[], object]) -> None:
    """Starts a thread that does not keep the process alive."""
    threading.Thread(target=work, name=f"millrace-{name}", daemon=True).start()


class PerProcess[T]:
    """A value that a forked process makes anew.

    A child has its parent's sockets and locks, but none of its threads. With the parent's
    connections, two processes would read each other's responses.
    """

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._values: dict[int, T] = {}

    def get(self) -> T:
        pid = os.getpid()
        return (
            self._values[pid] if pid in self._values else self._values.setdefault(pid, self._make())
        )


class Call[T]:
    """A call that another thread completes, and whose caller waits until a deadline.

    A caller that leaves, also by Ctrl-C or a cancelled task, ends the call: `is_open` turns false,
    and the other thread drops it.
    """

    def __init__(self, deadline: float) -> None:
        self._deadline = deadline
        self._future: Future[T] = Future()

    @property
    def is_open(self) -> bool:
        return not self._future.done()

    @property
    def deadline(self) -> float:
        """A subclass may move it while the caller waits."""
        return self._deadline

    def timed_out(self) -> Exception:
        """The error for a caller whose deadline has passed."""
        raise NotImplementedError

    def succeed(self, value: T) -> None:
        with suppress(InvalidStateError):  # The caller has left.
            self._future.set_result(value)

    def fail(self, error: BaseException) -> None:
        with suppress(InvalidStateError):
            self._future.set_exception(error)

    def abandon(self) -> None:
        """The caller leaves. It does nothing if the call has ended."""
        self._future.cancel()

    def wait(self) -> T:
        try:
            while self._may_wait:
                with suppress(TimeoutError):
                    self._future.exception(self._seconds_left())
        finally:
            self.abandon()
        return self._outcome()

    async def wait_async(self) -> T:
        loop, ended = asyncio.get_running_loop(), asyncio.Event()

        def wake(_: object) -> None:
            with suppress(RuntimeError):  # The loop is closed, so nobody waits.
                loop.call_soon_threadsafe(ended.set)

        self._future.add_done_callback(wake)
        try:
            while self._may_wait:
                with suppress(TimeoutError):
                    async with asyncio.timeout(self._seconds_left()):
                        await ended.wait()
        finally:
            self.abandon()
        return self._outcome()

    @property
    def _may_wait(self) -> bool:
        return self.is_open and clock() < self.deadline

    def _seconds_left(self) -> float | None:
        return None if self.deadline == math.inf else self.deadline - clock()

    def _outcome(self) -> T:
        if self._future.cancelled():
            raise self.timed_out()
        return self._future.result()
