"""A backend for `django.tasks`, which needs Django 6."""

import re
import threading
import traceback
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime
from functools import partial
from inspect import iscoroutinefunction
from typing import Any

from asgiref.sync import sync_to_async
from django.core.exceptions import ImproperlyConfigured
from django.tasks import TaskContext, TaskResult, task_backends
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.base import TaskError
from django.tasks.base import TaskResultStatus as Status
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued, task_finished, task_started
from django.utils import timezone
from django.utils.json import normalize_json

from .. import EventOptions, Job, JobInfo, Millrace, MillraceError, Queue, Reject, Snooze
from .._errors import ValueDroppedError
from .._work.failures import verdict_of

_OPTIONS = ("url", "api_key", "timeout", "prefix", "queue")
_PRIORITIES: Mapping[int, Any] = {1: "high", 0: None, -1: "low"}
# Django allows 63 characters for a result's id, which has the queue's name and the message id.
_QUEUE_NAME = re.compile(r"[a-z0-9][a-z0-9._-]{0,31}")
_MESSAGE_ID = re.compile(r"msg_[a-z2-7]{26}")
_STATUSES = {
    **dict.fromkeys(("waiting", "delayed", "retrying"), Status.READY),
    "running": Status.RUNNING,
    "completed": Status.SUCCESSFUL,
}

# Django makes a backend for each thread, and they all share these.
_lock = threading.Lock()
_tasks: dict[str, Any] = {}
"""The tasks that this process has defined, by their paths. A job can name no other code."""
_queues: dict[tuple[str, str, str], Queue] = {}


def _classes(base: type[BaseException]) -> Iterator[type[BaseException]]:
    yield base
    for each in base.__subclasses__():
        yield from _classes(each)


def _path_of(kind: type[BaseException]) -> str:
    return f"{kind.__module__}.{kind.__qualname__}"


def _stack_of(queue: Queue, job: JobInfo) -> str | None:
    """Only a dead letter has its traceback, and only some keys may see that."""
    letter = job.raw
    if job.state == "dead" and "debug" not in letter:
        connection, path = queue._connection, f"{queue._subscription}/dead-letters/{job.id}"
        try:
            letter = connection.request("GET", path, deadline=connection.deadline(None, brief=True))
        except MillraceError as error:
            if error.status not in (403, 404):
                raise
    return (letter.get("debug") or {}).get("stack")


def _error_of(queue: Queue, job: JobInfo) -> Any:
    """Millrace stores only the class's name, so it counts if one loaded class has it."""
    text = job.error or f"The job is {job.state}."
    found = {each for each in _classes(BaseException) if each.__name__ == text.split(":")[0]}
    kind = found.pop() if len(found) == 1 else Exception
    return TaskError(exception_class_path=_path_of(kind), traceback=_stack_of(queue, job) or text)


def _time_of(text: str | None) -> datetime | None:
    """With a zone only if Django's own times have one."""
    time = datetime.fromisoformat(text) if text else None
    return timezone.make_naive(time) if time and timezone.is_naive(timezone.now()) else time


def _arguments_in(data: object) -> Mapping[str, Any] | None:
    if not isinstance(data, dict) or data.keys() - {"args", "kwargs"}:
        return None
    args, kwargs = data.get("args", []), data.get("kwargs", {})
    is_valid = isinstance(args, list) and isinstance(kwargs, dict)
    return {"args": args, "kwargs": kwargs} if is_valid else None


def _update(result: Any, **fields: object) -> None:
    for name, value in fields.items():
        object.__setattr__(result, name, value)


class _Dropped(str):
    """Says why Millrace has not kept a return value. `refresh` copies it like that value."""


class _TaskResult(TaskResult):  # type: ignore[misc]
    @property
    def return_value(self) -> Any:
        if isinstance(value := super().return_value, _Dropped):
            raise ValueDroppedError("CLIENT.VALUE_DROPPED", value)
        return value


class MillraceBackend(BaseTaskBackend):  # type: ignore[misc]
    """Stores each task as a job in the queue of its `queue_name`, which retries it if it fails.

    Its `OPTIONS` are `url`, `api_key` and `timeout` as for `Millrace`, a `prefix` for the names of
    its queues, and `queue` with the settings of `Millrace.queue`.

    Raises:
        ImproperlyConfigured: It has another option.
    """

    supports_defer = supports_async_task = supports_get_result = True

    def __init__(self, alias: str, params: Mapping[str, Any]) -> None:
        super().__init__(alias, params)
        if unknown := [name for name in self.options if name not in _OPTIONS]:
            raise ImproperlyConfigured(f"Millrace has no option {unknown}. Use {_OPTIONS}.")
        self.supports_priority = bool(self.options.get("queue", {}).get("priorities"))

    def validate_task(self, task: Any) -> None:
        """Django calls this when a task is defined, so it also registers the task."""
        if task.priority and not (self.supports_priority and task.priority in _PRIORITIES):
            raise InvalidTask(
                'Millrace has the priorities -1, 0 and 1, with "queue": {"priorities": True} '
                "in the backend's OPTIONS."
            )
        super().validate_task(task)
        if not _QUEUE_NAME.fullmatch(task.queue_name):
            raise InvalidTask('Name a queue with up to 32 of a-z, 0-9, ".", "_" and "-".')
        _tasks.setdefault(task.module_path, task)

    def enqueue(self, task: Any, args: Sequence[object], kwargs: Mapping[str, object]) -> Any:
        """Returns when the job is stored. Raises the errors of `Queue.add`."""
        self.validate_task(task)
        result = self._result(task, "", {"args": args, "kwargs": kwargs}, timezone.now())
        options: EventOptions = {"priority": _PRIORITIES[task.priority], "time": datetime.now(UTC)}
        if at := task.run_after:
            options["run_at"] = timezone.make_aware(at) if timezone.is_naive(at) else at
        data = {"args": result.args, "kwargs": result.kwargs}
        job = self.queue(task.queue_name).add(task.module_path, data, **options)
        _update(result, id=f"{task.queue_name}:{job.id}")
        task_enqueued.send_robust(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> Any:
        """Raises TaskResultDoesNotExist, also for a success whose result is no longer kept."""
        name, _, job_id = str(result_id).partition(":")
        job = self._find(name, job_id)
        if not job or job.type not in _tasks or not (arguments := _arguments_in(job.data)):
            raise TaskResultDoesNotExist(result_id)
        is_dropped = bool(job.raw.get("resultError"))
        is_gone = job.state == "completed" and not job.raw["resultKept"] and not is_dropped
        if job.state == "unknown" or is_gone:
            reason = "Its result is gone. See result_seconds."
            raise TaskResultDoesNotExist(f"The task {result_id} has ended. {reason}")
        status, started_at = _STATUSES.get(job.state, Status.FAILED), _time_of(job.raw["startedAt"])
        task = _tasks[job.type].using(queue_name=name, backend=self.alias)
        result = self._result(task, result_id, arguments, _time_of(job.raw["createdAt"]))
        has_failed = status == Status.FAILED or job.error
        _update(
            result,
            status=status,
            started_at=started_at,
            last_attempted_at=started_at,
            finished_at=_time_of(job.raw["finishedAt"]),
            errors=[_error_of(self.queue(name), job)] if has_failed else [],
            worker_ids=["millrace"] * (job.attempts or 0),
            _return_value=_Dropped(job.raw["resultError"]) if is_dropped else job.result,
        )
        return result

    def queue(self, name: str) -> Queue:
        """The handle of one of its queues, for `cancel`, `counts`, `middleware` and `lifespan`."""
        with _lock:
            queue = _queues.get(key := (self.alias, repr(self.options), name)) or self._open(name)
            _queues[key] = queue
            # `using` can send any task to any queue.
            for path in _tasks.keys() - queue._registered.routes.keys():
                run = self._run_async if iscoroutinefunction(_tasks[path].func) else self._run
                queue.handler(path)(partial(run, name, _tasks[path]))
            return queue

    def _open(self, name: str) -> Queue:
        url, api_key, timeout, prefix, settings = map(self.options.get, _OPTIONS)
        return Millrace(url, api_key, timeout=timeout).queue(
            f"{prefix or ''}{name}", **settings or {}
        )

    def _find(self, name: str, job_id: str) -> JobInfo | None:
        # An id may come from a request, and so must not add to the queues.
        is_known = name in self.queues or (not self.queues and _QUEUE_NAME.fullmatch(name))
        if not (is_known and _MESSAGE_ID.fullmatch(job_id)):
            return None
        try:
            return (self.queue(name) if name in self.queues else self._open(name)).get(job_id)
        except MillraceError as error:
            if error.code != "SUBSCRIPTIONS.NOT_FOUND":
                raise
            return None

    def _result(self, task: Any, id: str, arguments: Any, enqueued_at: datetime | None) -> Any:
        unknown = dict.fromkeys(("started_at", "finished_at", "last_attempted_at"))
        return _TaskResult(
            task=task,
            id=id,
            status=Status.READY,
            enqueued_at=enqueued_at,
            backend=self.alias,
            errors=[],
            worker_ids=[],
            **unknown,
            **arguments,
        )

    def _run(self, queue_name: str, task: Any, job: Job[Any]) -> object:
        result, args = self._begin(queue_name, task, job)
        try:
            return self._succeed(result, task.call(*args, **result.kwargs))
        except BaseException as error:
            self._fail(result, job, error)
            raise

    async def _run_async(self, queue_name: str, task: Any, job: Job[Any]) -> object:
        """The receivers of Django's signals may use the ORM, so they get its thread."""
        result, args = await sync_to_async(self._begin)(queue_name, task, job)
        try:
            value = await task.acall(*args, **result.kwargs)
            return await sync_to_async(self._succeed)(result, value)
        except BaseException as error:
            await sync_to_async(self._fail)(result, job, error)
            raise

    def _begin(self, queue_name: str, task: Any, job: Job[Any]) -> tuple[Any, list[object]]:
        if not (arguments := _arguments_in(job.data)):
            raise Reject('The data of a Django task must be {"args": […], "kwargs": {…}}.')
        task = task.using(queue_name=queue_name, backend=self.alias)
        enqueued_at = _time_of(job.event.get("time"))
        result, now = (
            self._result(task, f"{queue_name}:{job.id}", arguments, enqueued_at),
            timezone.now(),
        )
        workers = ["millrace"] * job.attempts
        _update(
            result, status=Status.RUNNING, started_at=now, last_attempted_at=now, worker_ids=workers
        )
        task_started.send(type(self), task_result=result)
        context = [TaskContext(task_result=result)] if task.takes_context else []
        return result, [*context, *result.args]

    def _succeed(self, result: Any, value: object) -> object:
        try:
            _update(result, _return_value=normalize_json(value))
        except (TypeError, ValueError) as error:
            # Django calls this a failure, but a retry would only repeat work that is done.
            raise Reject("The task's value is not JSON") from error
        self._finish(result, Status.SUCCESSFUL)
        return result.return_value

    def _fail(self, result: Any, job: Job[Any], error: BaseException) -> None:
        verdict = verdict_of(error)
        is_handed_back = isinstance(verdict, Snooze) or (job.aborted and job.stopping)
        if isinstance(verdict, Reject) or (job.is_last_attempt and not is_handed_back):
            path, text = _path_of(type(error)), "".join(traceback.format_exception(error))
            result.errors.append(TaskError(exception_class_path=path, traceback=text))
            self._finish(result, Status.FAILED)

    def _finish(self, result: Any, status: object) -> None:
        _update(result, status=status, finished_at=timezone.now())
        # A receiver's error must not run a finished task again. Django logs it.
        task_finished.send_robust(type(self), task_result=result)


def open_queues(asked: Sequence[str]) -> None:
    """Gives the queues of all Millrace backends their handlers.

    Args:
        asked: Names in Millrace. A backend without a list of `QUEUES` serves these too.
    """
    for backend in task_backends.all():
        if isinstance(backend, MillraceBackend):
            prefix = backend.options.get("prefix") or ""
            defined = {task.queue_name for task in _tasks.values() if task.backend == backend.alias}
            named = {name.removeprefix(prefix) for name in asked if name.startswith(prefix)}
            for name in backend.queues or defined | named:
                backend.queue(name)
