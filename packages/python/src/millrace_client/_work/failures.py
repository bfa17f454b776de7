"""Describes a handler's exception in the form by which Millrace groups failures."""

import re
import sys
import traceback
from pathlib import Path

from .._errors import MillraceError, Reject, Retry, Snooze
from .settler import Settlement

# Millrace allows 1,000 characters for a reason. The innermost cause gets up to twice
# `_HALF_LENGTH`, and each error around it up to `_OUTER_LENGTH`.
_HALF_LENGTH = 250
_OUTER_LENGTH = 150
_MAX_ERRORS = 4
# Millrace keeps 4,000 characters of a stack trace. An error and its causes share them.
_STACK_LENGTH = 3_900
_CLIENT = str(Path(__file__).parents[1])
_LIBRARY = re.compile(r"[/\\]((site|dist)-packages|python3[.\d]*)[/\\]")
# Postgres stores neither.
_NOT_TEXT = re.compile("[\0\ud800-\udfff]")


def chain_of(error: BaseException) -> list[BaseException]:
    """An error and its causes, the outermost first. A group's cause is its first member."""
    chain = [error]
    while True:
        last = chain[-1]
        cause = last.__cause__ or (None if last.__suppress_context__ else last.__context__)
        cause = last.exceptions[0] if isinstance(last, BaseExceptionGroup) else cause
        if cause is None or any(cause is each for each in chain):
            return chain
        chain.append(cause)


def _describe(error: BaseException) -> str:
    try:
        text = str(error)
    except Exception as broken:
        text = f"<its __str__ raised {type(broken).__name__}>"
    if isinstance(error, MillraceError | Reject | Retry) and text:
        return text
    return f"{type(error).__name__}: {text}" if text else type(error).__name__


def _reason_of(chain: list[BaseException]) -> str:
    *outer, innermost = map(_describe, chain)
    if len(innermost) > 2 * _HALF_LENGTH:
        # Libraries put the cause at the end, after a long statement.
        innermost = f"{innermost[:_HALF_LENGTH]}…{innermost[-_HALF_LENGTH:]}"
    reason = "; caused by: ".join([*(text[:_OUTER_LENGTH] for text in outer), innermost])
    # Millrace counts a character beyond the Basic Multilingual Plane twice.
    units = _NOT_TEXT.sub(" ", reason).encode("utf-16-le")[:2_000]
    return units.decode("utf-16-le", "ignore")


def _traceback_of(error: BaseException, length: int) -> str:
    return _format(traceback.extract_tb(error.__traceback__), _describe(error), length)


def stack_of(thread: int | None, reason: str) -> str:
    """Where a thread is now, in the form of a traceback. It is empty if that is not known."""
    frame = sys._current_frames().get(thread or 0)
    return _format(traceback.extract_stack(frame), reason, _STACK_LENGTH) if frame else ""


def _format(frames: traceback.StackSummary, reason: str, length: int) -> str:
    """If it is too long, libraries' frames go first, because the application's name the place."""
    shown = [
        (_LIBRARY.search(frame.filename), frames.format_frame_summary(frame))
        for frame in frames[-200:]
        if not frame.filename.startswith(_CLIENT)
    ]
    head, tail = "Traceback (most recent call last):\n", reason[:300]
    room = length - len(head) - len(tail)
    while shown and sum(len(text) for _, text in shown) > room:
        del shown[next((at for at, (library, _) in enumerate(shown) if library), 0)]
    return _NOT_TEXT.sub(" ", "".join([head, *(text for _, text in shown), tail]))


def verdict_of(error: BaseException) -> Reject | Retry | Snooze | None:
    """The outermost verdict among an error and its causes, because a decorator may wrap it.

    Only `raise … from` counts: an error that merely follows a caught verdict is a new failure.
    """
    seen: set[int] = set()
    each: BaseException | None = error
    while each is not None and id(each) not in seen:
        if isinstance(each, Reject | Retry | Snooze):
            return each
        seen.add(id(each))
        if isinstance(each, BaseExceptionGroup) and len(each.exceptions) == 1:
            each = each.exceptions[0]
        else:
            each = each.__cause__
    return None


def settlement_for(error: BaseException) -> Settlement:
    """What to tell Millrace about a job whose handler has raised."""
    # A TaskGroup wraps what its tasks raise.
    while isinstance(error, BaseExceptionGroup) and len(error.exceptions) == 1:
        error = error.exceptions[0]
    verdict = verdict_of(error)
    if isinstance(verdict, Snooze):
        return Settlement("release", (("delaySeconds", verdict.delay_seconds),))
    chain = chain_of(error)
    chain = [*chain[:-1][: _MAX_ERRORS - 1], chain[-1]]
    stack = "\nCaused by: ".join(_traceback_of(each, _STACK_LENGTH // len(chain)) for each in chain)
    verb = "reject" if isinstance(verdict, Reject) else "nack"
    fields = (("delaySeconds", verdict.delay_seconds),) if isinstance(verdict, Retry) else ()
    return Settlement(verb, fields, reason=_reason_of(chain), stack=stack)
