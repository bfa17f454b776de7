"""A queue's handlers and middleware, and how one job passes through them."""

import inspect
import typing
import weakref
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import Any, TypeVar

from .._causes import caused_by
from .._errors import Reject, require
from .._values import Codec, function_of, name_of, resolve, signature_of
from .job import Job

Handler = TypeVar("Handler", bound=Callable[[Job[Any]], object])
Middleware = TypeVar("Middleware", bound=Callable[[Job[Any]], Iterator[None] | AsyncIterator[None]])
Lifespan = TypeVar("Lifespan", bound=Callable[[], Iterator[None] | AsyncIterator[None]])
Function = Callable[..., Any]


def _manager_of(generator: Function, purpose: str) -> Function:
    """Makes a function with one `yield` usable in `with`, or in `async with`."""
    function = function_of(generator)
    if inspect.isasyncgenfunction(function):
        return asynccontextmanager(generator)
    needs = f"The {purpose} {name_of(generator)} needs a yield."
    require(inspect.isgeneratorfunction(function), needs)
    return contextmanager(generator)


class Route:
    """One handler, with its payload's type and the middleware around it."""

    def __init__(self, handler: Function, middleware: Sequence[Function]) -> None:
        self.handler, name = handler, name_of(handler)
        self.is_async = any(map(inspect.iscoroutinefunction, (handler, type(handler).__call__)))
        # Such a wrapper either returns the coroutine or runs it, and each needs another thread.
        require(
            self.is_async or not inspect.iscoroutinefunction(function_of(handler)),
            f"The async handler {name} has a decorator that is a plain def. Make that async too.",
        )
        for each in middleware:
            require(
                self.is_async or not inspect.isasyncgenfunction(function_of(each)),
                f"The middleware {name_of(each)} is async, so {name} must be async too.",
            )
        self._middleware = [_manager_of(each, "middleware") for each in middleware]
        self.prepare()

    def prepare(self) -> None:
        """Reads the `T` of the handler's `Job[T]`. Raises ArgumentError if it cannot be kept."""
        parameters = list(signature_of(self.handler).parameters.values())
        require(parameters, f"The handler {name_of(self.handler)} needs a parameter for its job.")
        job = resolve(parameters[0].annotation, self.handler)
        self._payload = Codec(next(iter(typing.get_args(job)), Any))

    def call(self, job: Job[Any]) -> Any:
        try:
            job.data = self._payload.read(job.data)
        except ValueError as error:
            raise Reject(f"The data is refused: {error}") from None
        return self.handler(job)

    def write_result(self, value: object) -> object:
        """The handler's value as `encode` takes it. Raises ValueError."""
        return value

    def retries(self, error: BaseException) -> bool:
        """Whether the job gets another attempt after this error."""
        return True

    def run(self, job: Job[Any]) -> None:
        with caused_by(job), ExitStack() as stack:
            for each in self._middleware:
                stack.enter_context(each(job))
            job.return_value = _finished(self._begin(job))

    async def run_async(self, job: Job[Any]) -> None:
        with caused_by(job):
            async with AsyncExitStack() as stack:
                for each in self._middleware:
                    if hasattr(around := each(job), "__aenter__"):
                        await stack.enter_async_context(around)
                    else:
                        stack.enter_context(around)
                job.return_value = _finished(await self._begin(job))

    def _begin(self, job: Job[Any]) -> Any:
        # The job may have waited for a blocked event loop.
        job.raise_if_aborted()
        return self.call(job)


def _finished(value: object) -> object:
    """Keeps a job from being completed by a handler whose body has not run."""
    if inspect.isawaitable(value) or inspect.isgenerator(value) or inspect.isasyncgen(value):
        raise TypeError(
            f"The handler has returned a {type(value).__name__} that nothing would run."
        )
    return value


@dataclass
class Registered:
    """What the decorators of one queue have collected."""

    routes: dict[str | None, Callable[[Sequence[Function]], Route]] = field(default_factory=dict)
    middleware: list[Function] = field(default_factory=list)
    lifespans: list[Function] = field(default_factory=list)

    def route_of(self, kind: str | None) -> Route | None:
        """Raises ArgumentError if the handler cannot be run."""
        make = self.routes.get(kind) or self.routes.get(None)
        return make(self.middleware) if make else None


with_handlers: weakref.WeakSet[Handlers] = weakref.WeakSet()
"""The queues of this process that have a handler or a task."""


class Handlers:
    """The decorators of a queue. Register everything before the worker starts."""

    def __init__(self, name: str, registered: Registered) -> None:
        self.name, self._registered = name, registered

    def handler(self, type: str | None = None) -> Callable[[Handler], Handler]:
        """Registers the handler of a job type, or without a type that of all other jobs.

        A `def` runs in a thread, and an `async def` on the event loop. Its return value becomes the
        job's result. An exception fails the attempt; see also `Reject`, `Retry` and `Snooze`.
        """
        require(isinstance(type, str | None), 'Write @queue.handler("type") or @queue.handler().')

        def register(handler: Handler) -> Handler:
            self._register(type, partial(Route, handler))
            return handler

        return register

    def middleware(self, around: Middleware) -> Middleware:
        """Registers code around each job: a generator with one `yield`, as for `contextmanager`.

        It runs in the handler's thread or task, and the first one is the outermost. The handler's
        exception is raised at the `yield`, and its value is in `job.return_value` afterwards.
        """
        _manager_of(around, "middleware")
        self._registered.middleware.append(around)
        return around

    def lifespan(self, around: Lifespan) -> Lifespan:
        """Registers code for a worker's start and stop: a generator with one `yield`.

        The worker takes its first job after the `yield`, and the rest runs after its last handler.
        An `async def` runs on the loop of the async handlers. An exception ends the worker.
        """
        self._registered.lifespans.append(_manager_of(around, "lifespan"))
        return around

    def _register(self, kind: str | None, route: Callable[[Sequence[Function]], Route]) -> None:
        is_free = kind not in self._registered.routes
        require(is_free, f'The queue "{self.name}" has a handler or task for {kind!r} already.')
        self._registered.routes[kind] = route
        with_handlers.add(self)
