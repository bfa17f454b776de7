"""A task is a function whose calls travel as jobs. Their data has its arguments by name."""

import copy
import inspect
from collections.abc import Callable, Mapping
from functools import cached_property, partial, update_wrapper
from typing import Any, Self, Unpack

from ._errors import ArgumentError, Reject, ValueDroppedError, require, require_known
from ._events import EventOptions, NewJob
from ._values import Codec, name_of, resolve, signature_of
from ._work.failures import verdict_of
from ._work.handlers import Handlers, Route
from ._work.job import Job

RetryOn = tuple[type[BaseException], ...]


class _Arguments:
    """Converts a function's arguments and result. It reads their annotations at the first use."""

    def __init__(self, function: Callable[..., Any]) -> None:
        self._function, self._signature = function, signature_of(function)

    @cached_property
    def codecs(self) -> Mapping[str, Codec]:
        codecs = {}
        for name, each in self._signature.parameters.items():
            kind = resolve(each.annotation, self._function)
            if kind is not Any and each.kind == each.VAR_POSITIONAL:
                kind = tuple.__class_getitem__((kind, ...))
            elif kind is not Any and each.kind == each.VAR_KEYWORD:
                kind = dict.__class_getitem__((str, kind))
            codecs[name] = Codec(kind)
        return codecs

    @cached_property
    def result(self) -> Codec:
        return Codec(resolve(self._signature.return_annotation, self._function))

    def write(self, args: tuple[object, ...], kwargs: Mapping[str, object]) -> dict[str, object]:
        codecs, data, name = self.codecs, {}, ""
        given = self._signature.bind(*args, **kwargs).arguments
        try:
            for name, value in given.items():
                data[name] = codecs[name].write(value)
        except ValueError as error:
            message = f'The argument "{name}" of {name_of(self._function)} is refused: {error}.'
            raise ArgumentError("CLIENT.EVENT_INVALID", message) from None
        return data

    def read(self, data: object) -> inspect.BoundArguments:
        data = {} if data is None else data
        if not isinstance(data, dict):
            raise Reject("The data of a task must be an object with its arguments by name.")
        # This is retried, like a missing argument, because a worker of another version may come.
        if not data.keys() <= self.codecs.keys():
            raise TypeError(f"The job has an argument that {name_of(self._function)} lacks.")
        bound = self._signature.bind_partial()
        for name, value in data.items():
            try:
                bound.arguments[name] = self.codecs[name].read(value)
            except ValueError as error:
                raise Reject(f'The argument "{name}" is refused: {error}') from None
        return bound


class _TaskRoute(Route):
    def __init__(
        self, arguments: _Arguments, retry_on: RetryOn, function: Any, middleware: Any
    ) -> None:
        self._arguments, self._retry_on = arguments, retry_on
        super().__init__(function, middleware)

    def prepare(self) -> None:
        _ = self._arguments.codecs

    def call(self, job: Job[Any]) -> Any:
        bound = self._arguments.read(job.data)
        return self.handler(*bound.args, **bound.kwargs)

    def write_result(self, value: object) -> object:
        return self._arguments.result.write(value)

    def retries(self, error: BaseException) -> bool:
        return isinstance(error, self._retry_on) or bool(verdict_of(error))


class TaskOptions(EventOptions, total=False):
    """The options of `task`. All but these two are the defaults of its jobs."""

    name: str
    """The type of its jobs. Default: the function's name, without its module."""
    retry_on: RetryOn
    """Other exceptions make the job a dead letter at once. `Retry` always counts. Default: all."""


class BaseTask[**P, R]:
    """What `Task` and `AsyncTask` share. Calling a task runs its function here, without a job.

    Attributes:
        name: The type of its jobs.
    """

    def __init__(self, function: Callable[P, R], queue: Handlers, options: TaskOptions) -> None:
        require(callable(function), "Write @queue.task, or give it only keywords.")
        require_known(options, TaskOptions.__optional_keys__)
        update_wrapper(self, function, updated=())
        rest: Any = dict(options)
        self.name: str = rest.pop("name", None) or function.__name__
        self._function, self._arguments = function, _Arguments(function)
        route = partial(
            _TaskRoute, self._arguments, rest.pop("retry_on", (BaseException,)), function
        )
        queue._register(self.name, route)
        self._queue_name = queue.name
        self._options: EventOptions = rest

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._function(*args, **kwargs)

    def using(self, **options: Unpack[EventOptions]) -> Self:
        """The same task with options for its jobs, as in `using(delay_seconds=60).add(…)`."""
        other = copy.copy(self)
        other._options = self._options | options
        return other

    def job(self, *args: P.args, **kwargs: P.kwargs) -> NewJob:
        """A job for the queue's `add_many`.

        Raises:
            TypeError: The arguments do not fit the signature.
            ArgumentError: One would not arrive as it is.
        """
        job = NewJob(self.name, self._arguments.write(args, kwargs), **self._options)
        job.queue = self._queue_name
        return job

    def _read_result(self, value: object) -> Any:
        try:
            return self._arguments.result.read(value)
        except ValueError as error:
            message = f"The result of {self.name} is refused: {error}."
            raise ValueDroppedError("CLIENT.VALUE_DROPPED", message) from None
