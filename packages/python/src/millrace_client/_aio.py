"""The client for asyncio. It uses the blocking client's threads, and so fits any event loop."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Mapping
from concurrent.futures import Future
from datetime import datetime
from typing import Any, ParamSpec, Self, TypeVar, Unpack, overload

from ._client import Millrace
from ._errors import Duration, PublishError, UnavailableError
from ._events import EventOptions, Message, NewJob, Published, Scheduled
from ._queue import Counts, JobInfo, JobRef, Queue, all_stored
from ._queue_settings import QueueSettings
from ._stream import Stream
from ._tasks import BaseTask, TaskOptions
from ._threads import clock, spawn
from ._work.handlers import Handlers
from ._work.worker import Worker, WorkOptions

P = ParamSpec("P")
R = TypeVar("R", covariant=True)
T = TypeVar("T")


async def _in_executor[T](deadline: float, call: Callable[[float], T]) -> T:
    """Runs a short blocking call. Its timeout includes the wait for a free thread."""

    def run() -> T:
        if (left := deadline - clock()) <= 0:
            message = "The timeout has passed before a thread was free to send the request."
            raise UnavailableError("CLIENT.TIMEOUT", message, transient=True)
        return call(left)

    return await asyncio.to_thread(run)


def _in_own_thread(work: Callable[[], None]) -> Future[None]:
    """Runs a long wait, which would keep one of the executor's few threads from others."""
    done = Future[None]()
    done.set_running_or_notify_cancel()

    def run() -> None:
        try:
            work()
            done.set_result(None)
        except Exception as error:
            done.set_exception(error)

    spawn("stream", run)
    return done


class AsyncStream:
    """A `Stream` for `async with` and `async for`."""

    def __init__(self, stream: Stream) -> None:
        self._stream = stream
        # The read that is under way. It outlives a cancelled loop, and the next one waits for it.
        self._filling: Future[None] | None = None

    async def __aenter__(self) -> Self:
        self._stream.__enter__()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def __aiter__(self) -> AsyncIterator[Message[Any]]:
        stream = self._stream
        while not stream._stopped.is_set():
            if self._filling:
                await asyncio.wrap_future(self._filling)
                self._filling = None
            elif message := stream._take():
                yield message
                stream._finish()
            else:
                self._filling = _in_own_thread(stream._fill)

    async def close(self, *, handled: bool = False) -> None:
        """See `Stream.close`."""
        await asyncio.wrap_future(_in_own_thread(lambda: self._stream.close(handled=handled)))


class AsyncWorker:
    """A `Worker` for `async with`. Its `async def` handlers run on the loop that has started it."""

    def __init__(self, worker: Worker) -> None:
        self._worker = worker

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()
        await self.wait()

    def stop(self, grace_seconds: Duration | None = None) -> None:
        """See `Worker.stop`."""
        self._worker.stop(grace_seconds)

    async def wait(self) -> None:
        """See `Worker.wait`. Cancelling this call does not stop the worker."""
        await asyncio.wrap_future(self._worker._ended)


class AsyncTask(BaseTask[P, R]):
    """A `Task` whose `add` and `result` are awaited. Its function may be a `def` all the same."""

    def __init__(self, function: Callable[P, R], queue: AsyncQueue, options: TaskOptions) -> None:
        super().__init__(function, queue, options)
        self.queue = queue

    async def add(self, *args: P.args, **kwargs: P.kwargs) -> Published:
        """See `Task.add`."""
        return await self.queue._queue._add(self.job(*args, **kwargs), None).wait_async()

    @overload
    async def result(
        self: AsyncTask[..., Coroutine[Any, Any, T]],
        job: JobRef,
        *,
        timeout: Duration | None = None,
    ) -> T: ...
    @overload
    async def result(self, job: JobRef, *, timeout: Duration | None = None) -> R: ...
    async def result(self, job: JobRef, *, timeout: Duration | None = None) -> Any:
        """See `Task.result`."""
        return self._read_result(await self.queue.result(job, timeout=timeout))


class AsyncQueue(Handlers):
    """A `Queue` for asyncio. Its methods follow the same rules."""

    def __init__(self, queue: Queue) -> None:
        super().__init__(queue.name, queue._registered)
        self.topic = queue.topic
        self._queue, self._connection = queue, queue._connection

    async def add(
        self,
        type: str,
        data: object = None,
        *,
        timeout: Duration | None = None,
        **options: Unpack[EventOptions],
    ) -> Published:
        """See `Queue.add`. A call that you cancel may still store its job."""
        return await self._queue._add(NewJob(type, data, **options), timeout).wait_async()

    async def add_many(
        self, jobs: Iterable[NewJob], *, timeout: Duration | None = None
    ) -> list[Published]:
        """See `Queue.add_many`."""
        outcomes: list[Published | PublishError] = []
        for calls in self._queue._send_in_parts(jobs, timeout, outcomes):
            for call in calls:
                try:
                    outcomes.append(await call.wait_async())
                except PublishError as error:
                    outcomes.append(error)
        return all_stored(outcomes)

    @overload
    def task(self, function: Callable[P, T], /) -> AsyncTask[P, T]: ...
    @overload
    def task(
        self, /, **options: Unpack[TaskOptions]
    ) -> Callable[[Callable[P, T]], AsyncTask[P, T]]: ...
    def task(self, function: Any = None, /, **options: Unpack[TaskOptions]) -> Any:
        """See `Queue.task`."""
        if function is None:
            return lambda decorated: AsyncTask(decorated, self, options)
        return AsyncTask(function, self, options)

    async def result(self, job: JobRef, *, timeout: Duration | None = None) -> Any:
        """See `Queue.result`."""
        return await self._queue._result(job, timeout).wait_async()

    async def get(self, job: JobRef, *, timeout: Duration | None = None) -> JobInfo | None:
        """See `Queue.get`."""
        return await self._ask(timeout, lambda left: self._queue.get(job, timeout=left))

    async def cancel(self, job: JobRef, *, timeout: Duration | None = None) -> JobInfo:
        """See `Queue.cancel`."""
        return await self._ask(timeout, lambda left: self._queue.cancel(job, timeout=left))

    async def retry(self, job: JobRef, *, timeout: Duration | None = None) -> bool:
        """See `Queue.retry`."""
        return await self._ask(timeout, lambda left: self._queue.retry(job, timeout=left))

    async def counts(self, *, timeout: Duration | None = None) -> Counts:
        """See `Queue.counts`."""
        return await self._ask(timeout, lambda left: self._queue.counts(timeout=left))

    async def ensure(self, *, timeout: Duration | None = None) -> None:
        """See `Queue.ensure`."""
        deadline = self._connection.deadline(timeout)
        await _in_executor(deadline, lambda left: self._queue.ensure(timeout=left))

    async def work(self, **options: Unpack[WorkOptions]) -> None:
        """Runs the handlers until this task is cancelled, and then stops with the grace period."""
        async with self.start_worker(**options) as worker:
            await worker.wait()

    def start_worker(self, **options: Unpack[WorkOptions]) -> AsyncWorker:
        """Runs the handlers in the background. Call it on a running loop, such as in a lifespan."""
        ensure, loop = self._queue._definition.ensure_for_work, asyncio.get_running_loop()
        return AsyncWorker(
            Worker(self._connection, self.name, ensure, self._registered, options, loop)
        )

    async def _ask(self, timeout: Duration | None, call: Callable[[float], T]) -> T:
        return await _in_executor(self._connection.deadline(timeout, brief=True), call)


class AsyncMillrace:
    """A `Millrace` for asyncio, with the same arguments and rules. It belongs to no event loop."""

    def __init__(
        self, url: str | None = None, api_key: str | None = None, *, timeout: Duration | None = None
    ) -> None:
        self._client = Millrace(url, api_key, timeout=timeout)

    def queue(self, name: str, **settings: Unpack[QueueSettings]) -> AsyncQueue:
        """See `Millrace.queue`."""
        return AsyncQueue(self._client.queue(name, **settings))

    async def publish(
        self,
        topic: str,
        type: str,
        data: object = None,
        *,
        timeout: Duration | None = None,
        **options: Unpack[EventOptions],
    ) -> Published:
        """See `Millrace.publish`. A call that you cancel may still store its event."""
        publisher = self._client._publisher.get()
        return await publisher.publish(topic, type, data, options, timeout).wait_async()

    async def schedule(
        self,
        topic: str,
        type: str,
        data: object = None,
        *,
        when: datetime | Duration,
        replace: bool = False,
        timeout: Duration | None = None,
        **options: Unpack[EventOptions],
    ) -> Scheduled:
        """See `Millrace.schedule`."""
        call = self._client._publisher.get().schedule(
            topic, type, data, when, replace, options, timeout
        )
        return await call.wait_async()

    def subscribe(
        self, stream: str, *, on_gap: Callable[[Mapping[str, Any]], object] | None = None
    ) -> AsyncStream:
        """See `Millrace.subscribe`."""
        return AsyncStream(self._client.subscribe(stream, on_gap=on_gap))

    async def request(
        self,
        method: str,
        path: str,
        body: object = None,
        *,
        query: Mapping[str, object] | None = None,
        headers: Mapping[str, str] | None = None,
        retry: bool | None = None,
        timeout: Duration | None = None,
    ) -> Any:
        """See `Millrace.request`."""

        def call(left: float) -> Any:
            return self._client.request(
                method, path, body, query=query, headers=headers, retry=retry, timeout=left
            )

        return await _in_executor(self._client._connection.deadline(timeout), call)
