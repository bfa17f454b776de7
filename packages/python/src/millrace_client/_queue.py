"""The handle of one queue."""

from collections.abc import Callable, Coroutine, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, ParamSpec, TypeVar, Unpack, overload
from uuid import UUID

from ._connection import Connection, log, segment
from ._errors import Duration, JobNotFoundError, MillraceError, PublishError, require
from ._events import EventOptions, NewJob, Published, payload_of
from ._publisher import MAX_BATCH_EVENTS, Pending, Publisher, pending_event
from ._queue_settings import ID_TAKEN, Definition, QueueSettings, conflict
from ._results import Results, Wait
from ._tasks import BaseTask, TaskOptions
from ._threads import Call, PerProcess
from ._work.handlers import Handlers, Registered
from ._work.signals import counting_signals, run_until_stopped
from ._work.worker import Worker, WorkOptions

P = ParamSpec("P")
R = TypeVar("R", covariant=True)
T = TypeVar("T")

State = Literal[
    "waiting", "delayed", "running", "retrying", "completed", "dead", "cancelled", "skipped",
    "expired", "unknown",
]  # fmt: skip

_MAX_ID_LENGTH = 4_096
# Each part of `add_many` has its own timeout, so a large one would not fit into it.
_PART_BYTES = 2**21


@dataclass(frozen=True)
class JobInfo:
    """What is known about a job.

    Attributes:
        id: Its message id.
        reason: Why it is in its state, such as `paused` or `cancelling`.
        error: The message of its last failure.
        raw: All fields that REST has for a job.
    """

    id: str
    type: str
    data: Any
    state: State
    reason: str | None
    attempts: int | None
    progress: Any
    result: Any
    error: str | None
    raw: Mapping[str, Any]

    @property
    def is_finished(self) -> bool:
        """Whether it has ended, well or not. Only `completed` is a success."""
        return self.state not in ("waiting", "delayed", "running", "retrying")


@dataclass(frozen=True)
class Counts:
    """A queue's jobs by state. `completed` is approximate, and covers the last hour."""

    waiting: int
    delayed: int
    running: int
    retrying: int
    dead: int
    completed: int


JobRef = str | UUID | Published | JobInfo
"""Names a job: its message id, the id that you gave it, or what `add` or `get` has returned."""


def _info_of(job: Mapping[str, Any]) -> JobInfo:
    return JobInfo(
        id=job["id"],
        type=job["type"],
        data=payload_of(job),
        state=job["state"],
        reason=job["reason"],
        attempts=job["attempts"],
        progress=job.get("progress"),
        result=job.get("result"),
        error=job["error"] and job["error"]["message"],
        raw=job,
    )


def _address_of(job: JobRef) -> tuple[str, dict[str, int]]:
    """A job's id and, if it is known, its position, which saves Millrace a search."""
    if isinstance(job, Published):
        return job.id, {"partition": job.partition, "offset": job.offset}
    if isinstance(job, JobInfo):
        return job.id, {"partition": job.raw["partition"], "offset": job.raw["offset"]}
    if isinstance(job, UUID):
        return str(job), {}
    # An invalid wait would fail the others in its request.
    is_valid = isinstance(job, str) and 0 < len(job) <= _MAX_ID_LENGTH and job.isprintable()
    require(is_valid, "Pass a job's id, or what add has returned.")
    return job, {}


class _Destination:
    """Makes sure that a job is stored only if its queue exists, and would obey its options."""

    def __init__(self, definition: Definition, name: str, topic: str) -> None:
        self._definition, self._name, self._topic = definition, name, topic
        self._found: Mapping[str, Any] | None = None
        self._has_added = False

    @property
    def answered_at(self) -> float:
        return self._definition.answered_at

    def prepare(self, options: EventOptions) -> None:
        found = self._found = self._look() if self._found is None else self._found
        if found.get("topic", self._topic) != self._topic:
            raise conflict(self._name, f'the topic "{found["topic"]}"')
        if found.get("tenant") not in (None, options.get("tenant")):
            raise conflict(self._name, f'the tenant "{found["tenant"]}"')
        if found.get("priorities") is False and options.get("priority"):
            # The setting may be changed at any time, so the next job asks again.
            self.forget()
            raise conflict(self._name, "priorities=False")

    def forget(self) -> None:
        self._found, self._has_added = None, False

    def notice(self, published: Published) -> None:
        # `millrace dev` creates a deleted topic again by itself, so only a first offset shows that
        # the queue may be gone too. The job is stored by then, so its `add` must not fail.
        try:
            if self._has_added and published.offset == 0:
                self._look()
        except MillraceError as error:
            log.warning("Cannot check the queue %s: %s", self._name, error)
        self._has_added = True

    def _look(self) -> Mapping[str, Any]:
        try:
            return self._definition.ensure()
        except MillraceError as error:
            # A producer that cannot create the queue, or not see it, may still publish.
            if error.status == 403 or error.code in (ID_TAKEN, "SUBSCRIPTIONS.RESUME_UNKNOWN"):
                return {}
            raise


def all_stored(outcomes: Sequence[Published | PublishError]) -> list[Published]:
    """Raises the first error among the outcomes of `add_many`."""
    for each in outcomes:
        if isinstance(each, PublishError):
            each.outcomes = outcomes
            raise each
    return [each for each in outcomes if isinstance(each, Published)]


class Task(BaseTask[P, R]):
    """A function that a worker runs. See `Queue.task`."""

    def __init__(self, function: Callable[P, R], queue: Queue, options: TaskOptions) -> None:
        super().__init__(function, queue, options)
        self.queue = queue

    def add(self, *args: P.args, **kwargs: P.kwargs) -> Published:
        """Returns when the job is stored. It raises the errors of `job` and of `Queue.add`."""
        return self.queue._add(self.job(*args, **kwargs), None).wait()

    @overload
    def result(
        self: Task[..., Coroutine[Any, Any, T]], job: JobRef, *, timeout: Duration | None = None
    ) -> T: ...
    @overload
    def result(self, job: JobRef, *, timeout: Duration | None = None) -> R: ...
    def result(self, job: JobRef, *, timeout: Duration | None = None) -> Any:
        """Like `Queue.result`, but the value has the type that the function returns."""
        return self._read_result(self.queue.result(job, timeout=timeout))


class Queue(Handlers):
    """One queue: add jobs, work on them, and see what became of them. See `Millrace.queue`.

    Each method that asks Millrace retries until its `timeout`, by default the client's. It raises
    `MillraceError` if that passes, or if a retry cannot help.
    """

    def __init__(
        self,
        connection: Connection,
        publisher: PerProcess[Publisher],
        name: str,
        settings: QueueSettings,
    ) -> None:
        super().__init__(name, Registered())
        self.topic = settings.get("topic", name)
        self._connection, self._publisher, self._settings = connection, publisher, settings
        self._path = f"/v1/queues/{segment(name)}"
        self._subscription = f"/v1/subscriptions/{segment(name)}"
        self._definition = Definition(connection, name, settings)
        self._destination = _Destination(self._definition, name, self.topic)
        self._results = PerProcess(lambda: Results(connection, f"{self._path}/waits"))

    def add(
        self,
        type: str,
        data: object = None,
        *,
        timeout: Duration | None = None,
        **options: Unpack[EventOptions],
    ) -> Published:
        """Returns when the job is stored. The first call creates a missing queue.

        Raises:
            PublishError: Check its `may_be_stored`.
        """
        return self._add(NewJob(type, data, **options), timeout).wait()

    def add_many(
        self, jobs: Iterable[NewJob], *, timeout: Duration | None = None
    ) -> list[Published]:
        """Stores jobs in their order, with a `timeout` for each 1,000 jobs or 2 MiB.

        Raises:
            ArgumentError: A job is invalid, and none is sent.
            PublishError: Some jobs may be stored. See its `outcomes`.
        """
        outcomes: list[Published | PublishError] = []
        for calls in self._send_in_parts(jobs, timeout, outcomes):
            for call in calls:
                try:
                    outcomes.append(call.wait())
                except PublishError as error:
                    outcomes.append(error)
        return all_stored(outcomes)

    @overload
    def task(self, function: Callable[P, T], /) -> Task[P, T]: ...
    @overload
    def task(self, /, **options: Unpack[TaskOptions]) -> Callable[[Callable[P, T]], Task[P, T]]: ...
    def task(self, function: Any = None, /, **options: Unpack[TaskOptions]) -> Any:
        """Makes a function a task of this queue. Write `@queue.task`, or `@queue.task(name=…)`.

        `task.add(…)` takes the function's arguments, which arrive as their annotations say. The
        function runs like a `handler`, and `current_job()` returns its job.
        """
        if function is None:
            return lambda decorated: Task(decorated, self, options)
        return Task(function, self, options)

    def result(self, job: JobRef, *, timeout: Duration | None = None) -> Any:
        """Waits for a job's end, through its retries, and returns its handler's value.

        Raises:
            JobFailedError, ValueDroppedError, WaitTimeoutError, JobNotFoundError
        """
        return self._result(job, timeout).wait()

    def get(self, job: JobRef, *, timeout: Duration | None = None) -> JobInfo | None:
        """Returns a job, or None if there is none."""
        try:
            return self._find(job, self._connection.deadline(timeout, brief=True))
        except JobNotFoundError:
            return None

    def cancel(self, job: JobRef, *, timeout: Duration | None = None) -> JobInfo:
        """Cancels a job for good. A running one has the reason `cancelling` until its handler ends.

        Raises:
            JobFinishedError, JobNotFoundError
        """
        job_id, place = _address_of(job)
        path = f"{self._path}/jobs/{segment(job_id)}/cancel"
        deadline = self._connection.deadline(timeout, brief=True)
        return _info_of(self._connection.request("POST", path, query=place, deadline=deadline))

    def retry(self, job: JobRef, *, timeout: Duration | None = None) -> bool:
        """Runs a dead, retrying or delayed job now. Returns False for a job in another state."""
        deadline = self._connection.deadline(timeout, brief=True)
        job_id, place = _address_of(self._find(job, deadline))
        body, path = {"ids": [job_id], **place}, f"{self._subscription}/retry"
        # A repeat could revive a job that has died again since.
        started = self._connection.request("POST", path, body, deadline=deadline, retry=False)
        return bool(started["total"])

    def counts(self, *, timeout: Duration | None = None) -> Counts:
        """Counts the jobs by state."""
        deadline = self._connection.deadline(timeout, brief=True)
        counts = self._connection.request("GET", f"{self._subscription}/counts", deadline=deadline)
        return Counts(**{state: counts[state] for state in Counts.__dataclass_fields__})

    def ensure(self, *, timeout: Duration | None = None) -> None:
        """Creates the queue and its topic now if they are missing. `add` and `work` do that too."""
        deadline = self._connection.deadline(timeout)
        self._connection.retrying(lambda: self._definition.until(deadline).ensure(), deadline)

    def work(self, **options: Unpack[WorkOptions]) -> None:
        """Runs the handlers until SIGINT or SIGTERM. A second signal ends the grace period.

        Raises:
            MillraceError: One that no retry can cure, such as a revoked key or a deleted queue.
        """
        with counting_signals() as signals:
            run_until_stopped([self.start_worker(**options)], signals)

    def start_worker(self, **options: Unpack[WorkOptions]) -> Worker:
        """Runs the handlers in the background, and leaves signals to your program."""
        return Worker(
            self._connection, self.name, self._definition.ensure_for_work, self._registered, options
        )

    def _add(self, job: NewJob, timeout: Duration | None) -> Call[Published]:
        return self._send([self._pending(job)], timeout)[0]

    def _send_in_parts(
        self, jobs: Iterable[NewJob], timeout: Duration | None, outcomes: Sequence[object]
    ) -> Iterator[Sequence[Call[Published]]]:
        """Sends each part when its caller has added the outcomes of the last, if all are good."""
        parts: list[list[Pending[Published]]] = [[]]
        size = 0
        for each in map(self._pending, jobs):
            if len(parts[-1]) == MAX_BATCH_EVENTS or size > _PART_BYTES:
                parts.append([])
                size = 0
            parts[-1].append(each)
            size += len(each.json)
        for part in filter(None, parts):
            try:
                yield self._send(part, timeout)
            finally:
                for call in part:
                    call.abandon()
            if any(isinstance(each, PublishError) for each in outcomes[-len(part) :]):
                return

    def _pending(self, job: NewJob) -> Pending[Published]:
        require(isinstance(job, NewJob), "Pass add_many a list of task.job(…) or NewJob(…).")
        require(job.queue in (None, self.name), f'{job.type} is a task of the queue "{job.queue}".')
        require(
            not job.options.get("priority") or self._settings.get("priorities"),
            "To give a job a priority, pass priorities=True to this queue() call, "
            "even if the queue exists.",
        )
        options = job.options | {
            "tenant": job.options.get("tenant") or self._settings.get("tenant")
        }
        return pending_event(self.topic, job.type, job.data, options, self._destination)

    def _send(
        self, jobs: Sequence[Pending[Published]], timeout: Duration | None
    ) -> Sequence[Call[Published]]:
        return self._publisher.get().send(self.topic, jobs, timeout)

    def _result(self, job: JobRef, timeout: Duration | None) -> Call[Any]:
        job_id, place = _address_of(job)
        wait = Wait({"jobId": job_id, **place}, self._connection.deadline(timeout))
        self._results.get().add(wait)
        return wait

    def _find(self, job: JobRef, deadline: float) -> JobInfo:
        job_id, place = _address_of(job)
        path = f"{self._path}/jobs/{segment(job_id)}"
        return _info_of(self._connection.request("GET", path, query=place, deadline=deadline))
