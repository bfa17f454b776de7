"""What is special to Python. test/workers in the repository's root has the rules of all workers."""

import asyncio
import contextvars
import ctypes
import functools
import sys
import threading
import time
from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from pydantic import BaseModel
from support import Proxy, events_of, eventually, until

from millrace_client import AsyncMillrace, Job, Millrace, MillraceError, Queue, Snooze


@pytest.fixture
def images(name: str, millrace: Millrace) -> Queue:
    return millrace.queue(name, retry={"max_attempts": 1})


class Size(BaseModel):
    width: int


@dataclass
class Resize:
    size: Size


def test_validates_models_and_names_the_field_but_not_its_value(
    name: str, millrace: Millrace
) -> None:
    images = millrace.queue(name)

    @images.handler("resize")
    def resize(job: Job[Resize]) -> Size:
        return Size(width=job.data.size.width // 2)

    @images.handler("raw")
    def raw(job: Job[Any]) -> object:
        return job.data

    with images.start_worker():
        assert images.result(images.add("resize", {"size": {"width": 8}})) == {"width": 4}
        assert images.result(images.add("raw", {"width": "wide"})) == {"width": "wide"}
        dead = until(images, images.add("resize", {"size": {"width": "secret"}}), "dead")
    assert dead.attempts == 1
    assert "does not fit Resize: size.width: Input should be a valid integer" in str(dead.error)
    letter = millrace.request("GET", f"/v1/subscriptions/{name}/dead-letters/{dead.id}")
    assert "secret" not in str(dead.error) + letter["debug"]["stack"]


def test_refuses_at_the_start_what_it_cannot_run(images: Queue) -> None:
    with pytest.raises(MillraceError, match="no handler"):
        images.start_worker()

    @images.handler()
    def resize(job: Job[Resize]) -> None: ...

    with pytest.raises(MillraceError, match="Set concurrency"):
        images.start_worker(concurrency=0)

    @images.middleware
    async def around(job: Job[Any]) -> AsyncIterator[None]:
        yield

    with pytest.raises(MillraceError, match="must be async too"):
        images.start_worker()


def test_failures_group_by_class_cause_and_place(
    name: str, millrace: Millrace, images: Queue
) -> None:
    def download(n: int) -> None:
        raise ConnectionError(f"No image {n}")

    def upload(n: int) -> None:
        raise ConnectionError(f"No image {n}")

    @images.handler()
    def resize(job: Job[int]) -> None:
        try:
            (download if job.data < 3 else upload)(job.data)
        except ConnectionError as error:
            raise RuntimeError("Cannot resize") from error

    with images.start_worker():
        dead = [until(images, images.add("resize", n), "dead") for n in range(5)]
    assert dead[0].error == "RuntimeError: Cannot resize; caused by: ConnectionError: No image 0"
    groups = millrace.request("GET", f"/v1/subscriptions/{name}/failure-groups")["data"]
    assert [group["deadLetters"] for group in groups] == [3, 2]
    assert "at download (test_worker.py)" in str(groups[0])


def test_odd_ends_of_a_handler_affect_only_its_job(images: Queue) -> None:
    async def never_run() -> None: ...

    def recurse() -> None:
        recurse()

    def fail_at_length() -> None:
        raise ValueError("\0\ud800" + "🙂" * 2_000) from ValueError("🙂" * 2_000)

    unawaited = never_run()
    ends = [sys.exit, recurse, fail_at_length, lambda: unawaited, lambda: float("nan")]
    images.handler()(lambda job: ends[job.data]())
    with images.start_worker():
        jobs = [images.add("end", n) for n in range(len(ends))]
        errors = [str(until(images, job, "dead").error).split(":")[0] for job in jobs[:-1]]
        with pytest.raises(MillraceError, match=r"not JSON compliant.*VALUE_DROPPED"):
            images.result(jobs[-1])
    unawaited.close()
    assert errors == ["SystemExit", "RecursionError", "ValueError", "TypeError"]


def test_a_refused_result_spoils_no_other(name: str, millrace: Millrace, proxy: Proxy) -> None:
    def firewall(route: str, body: Any) -> tuple[int, object] | None:
        return (403, "Forbidden") if route == "ack" and "'bad'" in str(body) else None

    proxy.intercept = firewall
    images = proxy.client.queue(name)
    images.handler()(lambda job: job.data)
    bad, *good = (images.add("echo", data) for data in ("bad", 1, 2, 3))
    with images.start_worker(concurrency=4):
        assert [images.result(job) for job in good] == [1, 2, 3]
        with pytest.raises(MillraceError, match="VALUE_DROPPED"):
            images.result(bad)


@pytest.mark.parametrize(("divisor", "times"), [(0, 1), (1, 2)])
def test_logs_an_open_circuit_breaker_again_only_after_a_probe_has_succeeded(
    name: str, proxy: Proxy, caplog: pytest.LogCaptureFixture, divisor: int, times: int
) -> None:
    is_open = {"messages": [], "status": "stalled", "reason": "too-many-failures", "message": "."}
    place = {"topic": name, "partition": 0, "offset": 0, "messageId": "m", "receipt": "r"}
    probe = {**place, "leaseSeconds": 60, "deliveryCount": 1, "event": {"type": "probe"}}
    responses = [is_open, {"messages": [], "ready": True}, {"messages": [probe]}, is_open]

    def millrace(route: str, body: Any) -> tuple[int, object] | None:
        if route in ("ack", "nack"):
            return 200, {"results": [{"ok": True}]}
        return (200, responses.pop(0)) if route == "receive" and responses else None

    proxy.intercept = millrace
    images = proxy.client.queue(name)
    images.handler()(lambda job: 1 / divisor)
    with images.start_worker():
        eventually(lambda: len(proxy.bodies("receive")) > 4)
    assert caplog.messages.count(f"The queue {name} is failing. .") == times


def test_middleware_runs_in_the_handlers_thread_and_sees_its_end(images: Queue) -> None:
    seen: list[object] = []

    @images.middleware
    def outer(job: Job[Any]) -> Iterator[None]:
        try:
            yield
            job.return_value = [job.return_value, threading.get_ident()]
        except KeyError as error:
            seen.append(error.args)
            raise

    @images.middleware
    def inner(job: Job[Any]) -> Iterator[None]:
        yield
        seen.append(job.return_value)

    images.handler()(lambda job: {"good": threading.get_ident()}[job.type])
    with images.start_worker():
        handler_thread, middleware_thread = images.result(images.add("good"))
        until(images, images.add("bad"), "dead")
    assert handler_thread == middleware_thread
    assert seen == [handler_thread, ("bad",)]


def test_progress_shows_while_the_handler_runs_and_after_its_end(images: Queue) -> None:
    @images.handler()
    def resize(job: Job[None]) -> list[object]:
        stored, too_large = job.progress(50).result(), job.progress("x" * 2_000).result()
        shown = until(images, job.id, "running").progress
        job.progress(100)
        return [stored, too_large, shown]

    with images.start_worker():
        done = until(images, images.add("resize"), "completed")
    assert (done.result, done.progress) == ([True, False, 50], 100)


def test_a_handler_that_computes_for_three_leases_runs_once(images: Queue) -> None:
    starts = []

    @images.handler()
    def compute(job: Job[None]) -> bool:
        starts.append(job.id)
        end = time.monotonic() + 9
        while time.monotonic() < end:
            pass
        return job.aborted

    with images.start_worker(concurrency=2, lease_seconds=3):
        assert images.result(images.add("compute"), timeout=120) is False
    assert len(starts) == 1


def test_a_call_that_holds_the_interpreters_lock_loses_the_lease_and_says_why(
    images: Queue, caplog: pytest.LogCaptureFixture
) -> None:
    @images.handler()
    def block(job: Job[None]) -> bool:
        ctypes.PyDLL(None).sleep(3)
        return job.aborted

    with images.start_worker(lease_seconds=2):
        assert images.result(images.add("block"), timeout=120) is True
    assert "raise lease_seconds" in caplog.text


def test_a_timeout_fails_the_attempt_when_the_handler_ends(images: Queue) -> None:
    @images.handler("thread")
    def in_thread(job: Job[None]) -> None:
        eventually(lambda: job.aborted)
        job.raise_if_aborted()

    @images.handler("task")
    async def in_task(job: Job[None]) -> None:
        await asyncio.Event().wait()

    with images.start_worker(timeout_seconds=0.2):
        for kind in ("thread", "task"):
            assert "raise timeout_seconds" in str(until(images, images.add(kind), "dead").error)


def test_a_stuck_thread_ends_the_worker_and_keeps_its_job(
    proxy: Proxy, name: str, millrace: Millrace
) -> None:
    images, may_end = proxy.client.queue(name), threading.Event()
    images.handler()(lambda job: may_end.wait())
    job = images.add("hang")
    worker = images.start_worker(timeout_seconds=0.2, lease_seconds=3)

    with pytest.raises(MillraceError, match="HANDLER_TIMEOUT"):
        worker.wait()
    assert not any("stopping" in body for body in proxy.bodies("extend"))
    assert (
        millrace.request("POST", f"/v1/queues/{name}/receive", {"waitSeconds": 5})["messages"] == []
    )
    may_end.set()
    assert images.result(job) is True


def test_async_handlers_run_side_by_side_on_the_applications_loop(
    name: str, millrace: Millrace
) -> None:
    images = AsyncMillrace().queue(name)

    async def main() -> None:
        barrier = asyncio.Barrier(20)

        @images.middleware
        async def around(job: Job[Any]) -> AsyncIterator[None]:
            yield
            job.return_value += 1

        @images.handler()
        async def meet(job: Job[int]) -> int:
            await barrier.wait()
            return job.data

        async with images.start_worker(concurrency=20):
            jobs = [await images.add("meet", n) for n in range(20)]
            assert await asyncio.gather(*map(images.result, jobs)) == list(range(1, 21))
        assert (await images.counts()).running == 0

    asyncio.run(main())


@pytest.mark.parametrize("by", ["cancel", "the end of asyncio.run"])
def test_a_cancelled_work_hands_its_jobs_back_without_an_attempt(
    by: str, name: str, images: Queue
) -> None:
    worked, started = AsyncMillrace().queue(name), []

    @worked.handler("task")
    async def in_task(job: Job[None]) -> None:
        started.append(job.id)
        await asyncio.Event().wait()

    @worked.handler("thread")
    def in_thread(job: Job[None]) -> None:
        started.append(job.id)
        eventually(lambda: job.stopping)
        raise Snooze(0)

    async def main() -> None:
        work = asyncio.create_task(worked.work(concurrency=2, grace_seconds=0.2))
        await asyncio.to_thread(eventually, lambda: len(started) == 2)
        if by == "cancel":
            work.cancel()
            await asyncio.wait([work])

    jobs = [images.add("task"), images.add("thread")]
    asyncio.run(main())
    for job in jobs:
        until(images, job, "waiting")


def test_a_handlers_events_join_its_timeline_and_trace(
    name: str, millrace: Millrace, images: Queue
) -> None:
    millrace.request("PUT", "/v1/topics/done", {"partitions": 1})
    tracer = TracerProvider().get_tracer("test")

    @images.handler()
    def resize(job: Job[None]) -> str:
        with tracer.start_as_current_span("resize") as span:
            millrace.publish("done", "resized", tenant="acme")
        millrace.publish("done", "billed", tenant="other")
        millrace.publish("done", "unrelated", cause=None)
        return trace.format_span_id(span.get_span_context().span_id)

    with tracer.start_as_current_span("request") as request:
        added = images.add("resize", tenant="acme")
    with images.start_worker():
        span_id = images.result(added)

    resized, billed, unrelated = events_of(millrace, "done")
    links = [resized[name] for name in ("causationid", "correlationid", "causationsubscription")]
    assert links == [added.id, added.id, name]
    trace_id = trace.format_trace_id(request.get_span_context().trace_id)
    assert resized["traceparent"].split("-")[1:3] == [trace_id, span_id]
    assert "causationid" not in billed.keys() | unrelated.keys()


def test_keeps_deadlines_when_prefetched_jobs_come_to_an_idle_worker(
    proxy: Proxy, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    images, may_end = proxy.client.queue(name), threading.Event()
    images.handler()(lambda job: job.type == "quick" or may_end.wait())

    def job(kind: str, n: int) -> object:
        place = {"topic": name, "partition": 0, "offset": n, "messageId": f"m{n}"}
        return {
            **place,
            "receipt": f"r{n}",
            "leaseSeconds": 60,
            "deliveryCount": 1,
            "event": {"type": kind},
        }

    def millrace(route: str, body: Any) -> tuple[int, object] | None:
        if route == "receive":
            is_first = len(proxy.bodies("receive")) == 1
            # By now the quick job is acknowledged, and all threads but the poll sleep.
            eventually(lambda: is_first or "millrace-deadlines" in asleep)
            jobs = [job("quick", 0)] if is_first else [job("slow", 1), job("slow", 2)]
            return 200, {"messages": jobs, "mayPrefetch": True}
        if route in ("ack", "release", "extend"):
            return 200, {"results": [{"ok": True}] * len(body["receipts"])}
        return None

    asleep, wait = set[str](), threading.Condition.wait

    def noted_wait(lock: threading.Condition, timeout: float | None = None) -> bool:
        thread = threading.current_thread().name
        asleep.add(thread)
        try:
            return wait(lock, timeout)
        finally:
            asleep.discard(thread)

    monkeypatch.setattr(threading.Condition, "wait", noted_wait)
    proxy.intercept = millrace
    with images.start_worker():
        try:
            assert eventually(lambda: proxy.bodies("release"))[0]["receipts"] == ["r2"]
        finally:
            may_end.set()


def test_a_payload_beyond_pythons_limits_reaches_its_handler(
    millrace: Millrace, images: Queue
) -> None:
    @images.handler()
    def innermost(job: Job[Any]) -> str:
        value = job.data
        while isinstance(value, list):
            value = value[0]
        return type(value).__name__

    with images.start_worker():
        assert images.result(images.add("plain", [1])) == "int"
        for data in (b"9" * 5_000, b"[" * 2_000 + b'"]"' + b"]" * 2_000):
            stored = millrace.request("POST", f"/v1/topics/{images.topic}/events?type=odd", data)
            assert images.result(stored["messageId"]) == "str"


def test_a_task_that_returns_a_deep_payload_does_not_stop_the_worker(
    millrace: Millrace, images: Queue
) -> None:
    @images.task
    def echo(value: Any) -> Any:
        return value

    data = b'{"value":' + b"[" * 1_500 + b"]" * 1_500 + b"}"
    images.ensure()
    with images.start_worker():
        stored = millrace.request("POST", f"/v1/topics/{images.topic}/events?type=echo", data)
        with pytest.raises(MillraceError, match=r"deeper than 200 levels.*VALUE_DROPPED"):
            images.result(stored["messageId"])
        assert echo.result(echo.add(1)) == 1


def test_an_exit_in_a_child_task_fails_only_its_job(images: Queue) -> None:
    async def child(code: int) -> None:
        if code:
            sys.exit(code)

    @images.handler()
    async def parent(job: Job[int]) -> None:
        await asyncio.gather(child(job.data))

    with images.start_worker():
        until(images, images.add("exit", 1), "dead")
        until(images, images.add("exit", 0), "completed")


def test_refuses_a_blocking_decorator_around_an_async_handler(images: Queue) -> None:
    async def resize(job: Job[None]) -> None: ...

    images.handler()(functools.wraps(resize)(lambda job: asyncio.run(resize(job))))
    with pytest.raises(MillraceError, match="Make that async too"):
        images.start_worker()


def test_a_thread_keeps_its_own_context_and_inherits_none(images: Queue) -> None:
    client = contextvars.ContextVar[int]("client", default=0)

    @images.handler("thread")
    def in_thread(job: Job[None]) -> int:
        client.set(client.get() + 1)
        return client.get()

    @images.handler("task")
    async def in_task(job: Job[None]) -> int:
        return in_thread(job)

    client.set(100)
    with images.start_worker():
        kinds = ("thread", "thread", "task", "task")
        assert [images.result(images.add(kind)) for kind in kinds] == [1, 2, 1, 1]


def test_lifespans_run_around_all_jobs_and_on_the_handlers_loop(images: Queue) -> None:
    seen: list[object] = []

    @images.lifespan
    def files() -> Iterator[None]:
        seen.append("open")
        yield
        seen.append("close")

    @images.lifespan
    async def pool() -> AsyncIterator[None]:
        seen.append(asyncio.get_running_loop())
        yield
        seen.append("release")

    @images.handler()
    async def resize(job: Job[None]) -> None:
        seen.append(asyncio.get_running_loop())

    job = images.add("resize")
    with images.start_worker():
        images.result(job)
    assert seen == ["open", seen[1], seen[1], "release", "close"]


def test_a_lifespan_that_fails_ends_the_worker_before_any_job(images: Queue) -> None:
    @images.lifespan
    def pool() -> Iterator[None]:
        raise ConnectionError("The database is away.")
        yield

    images.handler()(lambda job: None)
    job = images.add("resize")
    with pytest.raises(ConnectionError, match="away"):
        images.start_worker().wait()
    assert not until(images, job, "waiting").attempts


def test_a_new_worker_leaves_no_long_poll_for_its_stop_to_wait_for(proxy: Proxy, name: str) -> None:
    images = proxy.client.queue(name)
    images.handler()(lambda job: None)
    with images.start_worker():
        images.result(images.add("resize"))
    assert {body["waitSeconds"] for body in proxy.bodies("receive") if body["max"]} == {0}
