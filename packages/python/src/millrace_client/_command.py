"""The worker's command: a small parent that keeps some worker processes running.

Nothing can end a thread, so a handler that hangs ends its process. Only the parent knows when that
is over, so it is the one that fails the attempt. Until then the job keeps its lease and its key.

A child imports the application before the client (see `__init__.py`), so the imports here are late.
"""

import argparse
import faulthandler
import importlib
import logging
import math
import multiprocessing
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from multiprocessing.connection import wait
from typing import Any

Load = Callable[[], Sequence[Any]]
"""Imports the application in a child, and returns the queues to serve. pickle must know it."""

# The exit code of a child that would fail in the same way again (EX_CONFIG).
_HOPELESS = 78
# The application has raised in its import or a lifespan. In a restart, that may pass (EX_TEMPFAIL).
_START_FAILED = 75
# A child has this long for its lifespans' ends and for Python's exit.
_EXIT_SECONDS = 10
_RESTART_SECONDS = 1
_LOOK_EVERY_SECONDS = 0.1
_OPTIONS = (
    ("processes", int, "worker processes, each with all queues (default: 1)"),
    ("concurrency", int, "handlers that run at one time, for each process and queue (default: 1)"),
    ("prefetch", int, "further jobs to hold while handlers are quick (default: 500)"),
    ("lease_seconds", int, "how long a dead worker's jobs wait (default: the queue's)"),
    ("timeout_seconds", float, "how long a handler may take; inf: no limit (default: 900)"),
    ("grace_seconds", float, "how long a stop waits for running handlers (default: 20)"),
    ("unhandled_seconds", int, "how long a job without a handler waits (default: 3600)"),
    ("worker_name", str, "the name that attempts show (default: host:pid)"),
)


def add_options(parser: argparse.ArgumentParser) -> None:
    """Adds the options that `run` reads."""
    for name, kind, text in _OPTIONS:
        flag = f"--{name.replace('_', '-')}"
        parser.add_argument(flag, type=kind, help=text, metavar=name.split("_")[-1].upper())


def queues_with_handlers() -> list[Any]:
    """All queues for which this process has registered a handler or a task."""
    from ._work.handlers import with_handlers

    return sorted(with_handlers, key=lambda queue: queue.name)


def _load(targets: Sequence[str]) -> Sequence[Any]:
    # A console script, unlike `python -m`, does not look in the current folder.
    sys.path.insert(0, os.getcwd())
    if os.environ.get("DJANGO_SETTINGS_MODULE"):
        importlib.import_module("django").setup()
    named = [target.partition(":") for target in targets]
    modules = [importlib.import_module(module) for module, _, _ in named]
    if not all(name for _, _, name in named):
        return queues_with_handlers()
    return [getattr(module, name) for module, (_, _, name) in zip(modules, named, strict=True)]


def _set_up_logging() -> None:
    # This does nothing if the application has set up its own logging.
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")


class _Watch:
    """A child's side of the pipe. It also ends the child if that cannot end by itself.

    The timer for that is faulthandler's, which needs no lock of Python's, and prints all stacks.
    """

    def __init__(self, parent: Any, options: Any, signals: Callable[[], int]) -> None:
        self._parent, self._options, self._signals = parent, options, signals
        self._asked, self._told, self._armed_at, self._is_over = 0, 0, -math.inf, False

    def requests(self, workers: Sequence[Any]) -> int:
        """Call it often. Returns how often somebody has asked for a stop."""
        try:
            while self._parent.poll():
                self._told = self._parent.recv()
        except EOFError, OSError:  # The parent was killed.
            self._told = max(self._told, 1)
        # systemd signals all processes, so only the parent can count.
        asked, before = max(self._told, min(self._signals(), 1)), self._asked
        self._asked = asked
        if all(worker._is_drained.is_set() or worker._ended.done() for worker in workers):
            self.finish(workers)
        elif asked > before:
            self._end_after(_EXIT_SECONDS + (asked == 1) * self._options.get("grace_seconds", 20))
        elif not asked and time.monotonic() > self._armed_at + 1:
            # Only a call that holds the interpreter's lock keeps this line from coming again.
            self._end_after(self._options.get("timeout_seconds", 900) + 3 * _EXIT_SECONDS)
        return asked

    def finish(self, workers: Sequence[Any]) -> None:
        """Hands the parent the jobs whose handlers still run."""
        if self._is_over:
            return
        self._is_over = True
        self._end_after(_EXIT_SECONDS)
        for worker in workers:
            for job in worker._left_behind():
                with suppress(OSError):  # The parent was killed, so the lease runs out.
                    self._parent.send((worker._connection._target(), *job))

    def _end_after(self, seconds: float) -> None:
        self._armed_at = time.monotonic()
        faulthandler.dump_traceback_later(min(seconds, threading.TIMEOUT_MAX / 2), exit=True)


def _work(load: Load, options: Any, parent: Any) -> None:
    queues = load()
    _set_up_logging()
    from . import AsyncQueue, JobAbortedError, Queue
    from ._errors import require
    from ._work.signals import counting_signals, run_until_stopped

    queues = [each._queue if isinstance(each, AsyncQueue) else each for each in queues]
    require(queues, "The application has no queue with a task or a handler.")
    for queue in queues:
        require(isinstance(queue, Queue), f"{queue!r} is not a queue.")
        is_single = sum(other.name == queue.name for other in queues) == 1
        require(is_single, f'Call queue("{queue.name}") once, and import it for all its tasks.')
    with counting_signals() as signals:
        watch = _Watch(parent, options, signals)
        workers = [queue.start_worker(**options) for queue in queues]
        try:
            # A handler that hangs is logged already, and no reason to end the other processes.
            with suppress(JobAbortedError):
                run_until_stopped(workers, partial(watch.requests, workers))
        finally:
            watch.finish(workers)


def _child(load: Load, options: Any, parent: Any) -> None:
    faulthandler.enable()
    if sys.platform != "win32":
        # With a group of its own, the parent can also end the programs that a handler has started.
        os.setpgid(0, 0)
    try:
        _work(load, options, parent)
    except BaseException as error:
        from . import MillraceError

        if not isinstance(error, MillraceError):
            sys.excepthook(type(error), error, error.__traceback__)
            sys.exit(_START_FAILED)
        print(f"The worker has ended: {error}", file=sys.stderr)
        sys.exit(_HOPELESS)


class _Child:
    """One worker process, as the parent sees it."""

    def __init__(self, load: Load, options: Mapping[str, object]) -> None:
        # A fork would share the application's connections, and the state of its threads.
        context = multiprocessing.get_context("spawn")
        self._pipe, theirs = context.Pipe()
        self.process = context.Process(target=_child, args=(load, options, theirs))
        self.process.start()
        theirs.close()
        self.started_at = time.monotonic()
        self.left_behind: list[Any] = []
        self._told, self._kill_at = 0, math.inf

    def exchange(self, requests: int) -> None:
        """Passes requests for a stop on, and notes the jobs whose handlers have not ended."""
        if requests > 1:
            # A child whose interpreter is locked hears no request.
            self._kill_at = min(self._kill_at, time.monotonic() + _EXIT_SECONDS + 1)
        if time.monotonic() > self._kill_at:
            self.process.kill()
        with suppress(EOFError, OSError):  # It has ended.
            while self._pipe.poll():
                self.left_behind.append(self._pipe.recv())
            if requests > self._told:
                self._told = requests
                self._pipe.send(requests)
                if sys.platform != "win32":
                    # This ends a child that is still in its import, and so reads no pipe.
                    self.process.terminate()

    def end_group(self) -> None:
        """A program that a handler has started must not run beside the job's retry."""
        if sys.platform != "win32" and self.process.pid:
            with suppress(ProcessLookupError, PermissionError):  # The group is empty.
                os.killpg(self.process.pid, signal.SIGKILL)


def _settle(left_behind: Sequence[Any]) -> None:
    from . import MillraceError
    from ._connection import Connection, log

    for target, path, receipt, settlement in left_behind:
        connection = Connection(target[0], target[1], None)
        texts = {"reason": settlement.reason, "stack": settlement.stack}
        body = {"receipts": [receipt], **{name: text for name, text in texts.items() if text}}
        try:
            deadline = connection.deadline(None, brief=settlement.verb == "release")
            connection.request("POST", f"{path}/{settlement.verb}", body, deadline=deadline)
        except MillraceError as error:
            # 409: the handler has ended after all, and its own result counts.
            if error.status != 409:
                log.error("The jobs of an ended process return when their leases end: %s", error)
                return


def run(load: Load, arguments: Mapping[str, Any]) -> int:
    """Works until SIGINT or SIGTERM. Returns 0, or 1 after an error that no restart can cure."""
    from ._connection import log
    from ._work.signals import counting_signals

    options = {name: arguments[name] for name, _, _ in _OPTIONS if arguments[name] is not None}
    if (count := options.pop("processes", 1)) < 1:
        sys.exit("Set --processes to 1 or more.")
    _set_up_logging()
    log.disabled, has_failed = False, False
    with counting_signals() as signals:
        children = [_Child(load, options) for _ in range(count)]
        first = set(children)
        while children:
            wait([child.process.sentinel for child in children], _LOOK_EVERY_SECONDS)
            for child in list(children):
                code, requests = child.process.exitcode, max(signals(), has_failed)
                child.exchange(requests)
                if code is None:
                    continue
                children.remove(child)
                child.end_group()
                # The interpreter waits for this thread before it exits.
                threading.Thread(target=_settle, args=(child.left_behind,)).start()
                has_failed |= code == _HOPELESS or (code == _START_FAILED and child in first)
                if not (requests or has_failed):
                    log.error("A worker process has ended with the code %d. Another starts.", code)
                    time.sleep(max(0, child.started_at + _RESTART_SECONDS - time.monotonic()))
                    children.append(_Child(load, options))
    return int(has_failed)


def main(arguments: Sequence[str] | None = None) -> None:
    """The console script `millrace-worker`."""
    description = "Runs tasks and handlers until SIGINT or SIGTERM."
    parser = argparse.ArgumentParser(prog="millrace-worker", description=description)
    text = "a queue, as in app:images; or only a module, for all queues that have handlers then"
    parser.add_argument("targets", nargs="+", metavar="MODULE[:NAME]", help=text)
    add_options(parser)
    parsed = vars(parser.parse_args(arguments))
    sys.exit(run(partial(_load, parsed["targets"]), parsed))
