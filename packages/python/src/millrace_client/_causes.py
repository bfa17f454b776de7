"""Links each event to the job whose handler has published it, in the timeline and in the trace."""

import re
import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ._events import Message
    from ._work.job import Job

_TRACE = ("traceparent", "tracestate")
_CORRELATION_ID = re.compile(r"[^\x00-\x1f\x7f-\x9f\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]{1,256}")

# The list is emptied at the handler's end. A task that the handler has started has a copy of its
# context, and may serve other jobs later.
_running: ContextVar[list[Job[Any]]] = ContextVar("millrace_cause")


def _propagator() -> Any:
    """W3C Trace Context, if the application has loaded OpenTelemetry."""
    if "opentelemetry.trace" not in sys.modules:
        return None
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

    return TraceContextTextMapPropagator()


def _trace_of(message: Message[Any]) -> dict[str, str]:
    return {name: text for name in _TRACE if isinstance(text := message.event.get(name), str)}


def current_job() -> Job[Any] | None:
    """The job whose task or handler is running here. None: somebody has called it directly."""
    return next(iter(_running.get([])), None)


@contextmanager
def caused_by(job: Job[Any]) -> Iterator[None]:
    """Makes a job the cause of what is published inside, and continues its trace."""
    scope = [job]
    with ExitStack() as stack:
        stack.callback(scope.clear)
        stack.callback(_running.reset, _running.set(scope))
        if propagator := _propagator():
            from opentelemetry import context

            stack.callback(context.detach, context.attach(propagator.extract(_trace_of(job))))
        yield


def links_to_cause(options: Mapping[str, Any]) -> dict[str, str]:
    """The extensions for correlation and tracing of an event with these options."""
    own: Mapping[str, object] = options.get("extensions") or {}
    cause = options["cause"] if "cause" in options else current_job()
    tenant, links, trace = options.get("tenant"), {}, dict[str, str]()
    if propagator := _propagator():
        propagator.inject(trace)
    # One tenant must not learn the ids of another.
    if cause is not None and (not tenant or cause.tenant in (None, tenant)):
        inherited = str(cause.event.get("correlationid", ""))
        # An id that Millrace would refuse must not make the handler's own events invalid.
        links["correlationid"] = inherited if _CORRELATION_ID.fullmatch(inherited) else cause.id
        if "causationid" not in own:
            links.update(causationid=cause.id, causationsubscription=cause.subscription)
        trace = trace or _trace_of(cause)
    if options.get("correlation_id"):
        links["correlationid"] = options["correlation_id"]
    return links if "traceparent" in own else links | trace
