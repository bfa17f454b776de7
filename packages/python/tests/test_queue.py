import asyncio
from typing import Any

import pytest
from support import Proxy, events_of, until

from millrace_client import AsyncMillrace, Job, Millrace, MillraceError, PublishError


def test_add_creates_the_queue_with_its_settings(name: str, millrace: Millrace) -> None:
    kept = {"data": {"exact": {"file_name": "a"}}}
    millrace.queue(name, retry={"max_attempts": 2}, per_key={"max_per_second": 1}, filter=kept).add(
        "a"
    )

    stored = millrace.request("GET", f"/v1/subscriptions/{name}")
    assert stored["filter"] == kept
    assert stored["queue"]["retry"]["maxAttempts"] == 2
    assert stored["queue"]["perKey"]["maxPerSecond"] == 1
    assert stored["queue"]["resultSeconds"] == 3_600


def test_a_worker_refuses_an_ordering_that_its_queue_never_had(
    name: str, millrace: Millrace
) -> None:
    millrace.queue(name).add("a")
    changed = millrace.queue(name, ordering="key", update=False)

    @changed.task
    def send() -> None: ...

    changed.add("a")
    with pytest.raises(MillraceError, match="does not have the ordering"):
        changed.work()


def test_add_sends_all_of_a_jobs_options(name: str, millrace: Millrace) -> None:
    images = millrace.queue(name, priorities=True)
    job = images.add(
        "resize",
        delay_seconds=600.5,
        max_attempts=3,
        backoff_seconds=[1, 2],
        unique_key="a",
        on_duplicate="join",
        priority="high",
    )

    assert until(images, job, "delayed").raw["maxAttempts"] == 3
    [event] = events_of(millrace, name)
    names = (
        "delayseconds",
        "backoffseconds",
        "uniquekey",
        "partitionkey",
        "onduplicate",
        "priority",
    )
    assert [event[name] for name in names] == ["600.500", "1,2", "a", "a", "join", "high"]


def test_add_refuses_a_job_that_the_queue_would_not_obey(name: str, millrace: Millrace) -> None:
    millrace.queue(name).ensure()
    with pytest.raises(MillraceError, match="pass priorities=True"):
        millrace.queue(name).add("resize", priority="high")
    with pytest.raises(PublishError, match="priorities=False"):
        millrace.queue(name, priorities=True).add("resize", priority="high")
    with pytest.raises(PublishError, match="QUEUE_CONFLICT"):
        millrace.queue(name, topic="other").add("resize")
    assert events_of(millrace, name) == []


def test_add_creates_a_deleted_queue_again(name: str, millrace: Millrace) -> None:
    images = millrace.queue(name)
    images.add("resize")
    millrace.request("DELETE", f"/v1/subscriptions/{name}")
    millrace.request("DELETE", f"/v1/topics/{name}?data=delete")
    until(images, images.add("resize"), "waiting")


def test_a_key_that_may_only_publish_can_add(name: str, millrace: Millrace) -> None:
    millrace.queue(name).ensure()
    key = millrace.request("POST", "/v1/keys", {"scopes": ["publish"]})["key"]
    until(millrace.queue(name), Millrace(api_key=key).queue(name).add("resize"), "waiting")


def test_get_cancel_retry_and_counts(name: str, millrace: Millrace) -> None:
    images = millrace.queue(name)
    images.add("resize", {"n": 1}, id="mine")
    later = images.add("resize", delay_seconds=600)

    assert images.get("missing") is None
    assert until(images, "mine", "waiting").data == {"n": 1}
    until(images, later, "delayed")
    counts = images.counts()
    assert (counts.waiting, counts.delayed) == (1, 1)
    assert images.retry(later.id)
    until(images, later, "waiting")
    assert images.cancel("mine").state == "cancelled"
    with pytest.raises(MillraceError, match="JOB_FAILED") as cancelled:
        images.result("mine")
    assert cancelled.value.problem["state"] == "cancelled"
    with pytest.raises(MillraceError, match="WAIT_TIMEOUT"):
        images.result(later, timeout=0.2)


def test_many_waits_share_requests_and_outlast_an_outage(millrace: Millrace, proxy: Proxy) -> None:
    refusals = [(503, None)] * 2
    proxy.intercept = lambda route, _: refusals.pop() if refusals and route == "waits" else None
    client = AsyncMillrace()
    client._client = proxy.client
    caller, doubling = client.queue("numbers"), millrace.queue("numbers")

    @doubling.handler()
    def double(job: Job[int]) -> int:
        return 2 * job.data

    async def ask_all() -> list[Any]:
        jobs = await asyncio.gather(*(caller.add("double", n) for n in range(600)))
        with doubling.start_worker():
            waits = [caller.result(job, timeout=600) for job in jobs]
            waits.append(caller.result("missing", timeout=600))
            return await asyncio.gather(*waits, return_exceptions=True)

    *values, missing = asyncio.run(ask_all())
    assert values == [2 * n for n in range(600)]
    assert missing.code == "JOBS.NOT_FOUND"
    assert max(len(body["waits"]) for body in proxy.bodies("waits")) > 10
