"""The project in apps/shop, on the Django that is installed."""

import json
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import django
import pytest
from support import Run, until

from millrace_client import Millrace

ENQUEUE = """
import json, time, pytest
from millrace_client import ValueDroppedError
from shop.tasks import count_orders, divide, echo

results = [echo.enqueue({1: (2, 3)}, b=None), count_orders.enqueue(), divide.enqueue(1, 0)]
results.append(echo.enqueue("x" * 70_000))
while not all(each.is_finished for each in results):
    time.sleep(0.05)
    for each in results:
        each.refresh()
echoed, counted, failed, large = results
assert large.status == "SUCCESSFUL"
with pytest.raises(ValueDroppedError):
    large.return_value
[error] = failed.errors
assert echoed.return_value[1] == echoed.id
assert echoed.enqueued_at <= echoed.started_at <= echoed.finished_at
assert error.exception_class is ZeroDivisionError and "in divide" in error.traceback
print(json.dumps([echoed.return_value[2:], counted.return_value, failed.status]))
"""


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SHOP_DATABASE", str(database := tmp_path / "shop.db"))
    monkeypatch.setenv("DJANGO_SETTINGS_MODULE", "shop.settings")
    with closing(sqlite3.connect(database)) as db, db:
        db.execute("CREATE TABLE shop_order AS SELECT 1 AS id, 250 AS cents")


@pytest.mark.parametrize("command", ["django millrace_worker", "millrace_client worker shop.tasks"])
def test_the_worker_finds_the_tasks_and_outlasts_a_lost_connection(
    command: str, millrace: Millrace, run: Run
) -> None:
    worker, orders = run(command), millrace.queue("orders")
    kinds = ("lose_connection", "total", "lose_connection_async", "count")
    assert [orders.result(orders.add(kind), timeout=60) for kind in kinds] == [None, 250, None, 1]
    worker.terminate()
    assert worker.wait() == 0


def test_the_command_refuses_a_queue_without_tasks(run: Run) -> None:
    worker = run("django millrace_worker oders", stderr=subprocess.PIPE)
    assert b'no queue "oders"' in worker.communicate()[1]
    assert worker.returncode == 1


def test_the_projects_own_tests_pass(run: Run) -> None:
    tests = run("pytest -q shop/checks.py", stdout=subprocess.PIPE)
    output = tests.communicate()[0].decode()
    assert tests.returncode == 0, output


@pytest.mark.skipif(django.VERSION < (6,), reason="django.tasks is missing")
def test_djangos_tasks_run_and_a_job_names_no_other_code(
    millrace: Millrace, run: Run, tmp_path: Path
) -> None:
    run("django millrace_worker shop-default --unhandled-seconds 1")
    site = run("django shell --verbosity 0", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    output = site.communicate(ENQUEUE.encode(), timeout=120)[0]
    assert json.loads(output) == [[[{"1": [2, 3]}], {"b": None}], 1, "FAILED"]

    queue, folder = millrace.queue("shop-default"), tmp_path / "made"
    dead = until(queue, queue.add("os.mkdir", {"args": [str(folder)]}), "dead")
    assert "no handler" in str(dead.error)
    assert not folder.exists()


@pytest.mark.skipif(django.VERSION < (6,), reason="django.tasks is missing")
def test_a_timeout_cancels_an_async_task(millrace: Millrace, run: Run) -> None:
    worker = run("django millrace_worker shop-default --timeout-seconds 1", stderr=subprocess.PIPE)
    queue = millrace.queue("shop-default")
    until(queue, queue.add("shop.tasks.wait", {}, max_attempts=1), "dead")
    worker.terminate()
    assert b"the process must end" not in worker.communicate()[1]
