"""`jobs.py add|work QUEUE COUNT`: Python's side of interfaces.mjs."""

import itertools
import os
import signal
import sys

from millrace_client import Millrace, NewJob

step, name, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
queue = Millrace().queue(name)
handled = itertools.count(1)


def handle(_):
    if next(handled) == count:
        os.kill(os.getpid(), signal.SIGTERM)


if step == "add":
    queue.add_many((NewJob("job", {"n": n, "note": "x" * 280}) for n in range(count)), timeout=600)
else:
    queue.handler()(handle)
    queue.work(concurrency=10)
