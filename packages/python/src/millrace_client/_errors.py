"""The errors that the client raises, and those that a handler raises to end its job."""

import math
from collections.abc import Collection, Mapping, Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ._events import Published

Duration = float | timedelta
"""A length of time. A number means seconds."""


class MillraceError(Exception):
    """An error that Millrace has returned, or one of the client, whose code begins with `CLIENT.`.

    Attributes:
        code: A stable name, such as `JOBS.NOT_FOUND`.
        status: The HTTP status, if there was a response.
        problem: The response's problem document, with `requestId` and the code's details.
        transient: Whether the same request may succeed later.
        may_be_stored: False if the write certainly had no effect.
        retry_after: The seconds that Millrace has asked the client to wait.
    """

    def __init__(
        self,
        code: str,
        message: str,
        *,
        status: int | None = None,
        problem: Mapping[str, Any] | None = None,
        transient: bool = False,
        may_be_stored: bool = False,
        retry_after: float = 0,
    ) -> None:
        # Both are in `args`, so that pickle can carry the error between processes.
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.status = status
        self.problem = problem or {}
        self.transient = transient
        self.may_be_stored = may_be_stored
        self.retry_after = retry_after

    def __str__(self) -> str:
        return f"{self.message} ({self.code})"


class ArgumentError(MillraceError, ValueError):
    """The client has refused a call or a handler, and has sent nothing."""


class UnavailableError(MillraceError, ConnectionError):
    """Millrace has been away or overloaded until the call's timeout. Try again later."""


class WaitTimeoutError(MillraceError, TimeoutError):
    """The job has not ended within the timeout of `result`. It may still run."""


class JobNotFoundError(MillraceError, LookupError):
    """The queue has no such job."""


class JobFinishedError(MillraceError):
    """The job cannot be cancelled, because it has ended."""


class JobFailedError(MillraceError):
    """The job has ended without a success. `problem` has its `state` and `reason`."""


class ValueDroppedError(MillraceError):
    """The job has succeeded, but its result is not kept, or does not fit its annotation."""


class JobAbortedError(MillraceError):
    """The handler should end. See `Job.raise_if_aborted` for the codes."""


class PublishError(MillraceError):
    """The error of `publish`, `schedule` or `add`. Its `may_be_stored` covers all attempts.

    Attributes:
        event_id: Publish the event again with this `id`, so that it keeps its message id. It is
            None if the call had an `idempotency_key` and no `id`: repeat that call as it was.
        outcomes: From `add_many`, for each job that it has tried to send: its `Published`, or its
            error. The jobs after these are not stored.
    """

    event_id: str | None = None
    outcomes: Sequence[Published | PublishError] = ()


class PublishTimeoutError(PublishError, UnavailableError):
    """Millrace has not confirmed the event within the timeout."""


class Reject(Exception):
    """Raise this in a handler to make its job a dead letter at once, without further attempts."""


class Retry(Exception):
    """Raise this in a handler to fail the attempt, and to choose the seconds until the next one."""

    def __init__(self, delay_seconds: Duration, reason: str = "") -> None:
        super().__init__(delay_seconds, reason)
        self.delay_seconds = _whole_seconds(delay_seconds)
        self.reason = reason or f"The handler asked for another try in {self.delay_seconds} s."

    def __str__(self) -> str:
        return self.reason


class Snooze(Exception):
    """Raise this in a handler to run its job again after some seconds. It uses no attempt."""

    def __init__(self, delay_seconds: Duration) -> None:
        super().__init__(delay_seconds)
        self.delay_seconds = _whole_seconds(delay_seconds)


def seconds_of(duration: Duration) -> float:
    """Whole seconds become an integer, because many settings allow no fraction."""
    if not isinstance(duration, timedelta):
        return duration
    return duration.total_seconds() if duration.microseconds else int(duration.total_seconds())


def in_seconds(value: Any) -> Any:
    """Converts an option that is a `timedelta`, or a list of them, and leaves any other alone."""
    if isinstance(value, list | tuple):
        return [in_seconds(each) for each in value]
    return seconds_of(value)


def _whole_seconds(duration: Duration) -> int:
    seconds = seconds_of(duration)
    require(math.isfinite(seconds), f"Pass Retry or Snooze a number of seconds, not {seconds}.")
    return max(0, math.ceil(seconds))


def require(condition: object, message: str) -> None:
    """Raises CLIENT.ARGUMENT_INVALID unless the condition holds."""
    if not condition:
        raise ArgumentError("CLIENT.ARGUMENT_INVALID", message)


def require_known(options: Mapping[str, object], names: Collection[str]) -> None:
    """Refuses a misspelt keyword, which `**options` would otherwise ignore."""
    for name in options:
        if name not in names:
            require(False, f'There is no option "{name}". Use one of {", ".join(sorted(names))}.')
