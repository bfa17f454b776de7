"""A Celery application whose tasks print a line each. As a program, it sends the tasks."""

import os
import time

from celery import Celery

app = Celery("tasks", broker=os.environ["AWS_ENDPOINT_URL"].replace("http", "sqs", 1))
app.conf.broker_transport_options = {"is_secure": False}
app.conf.worker_redirect_stdouts = False
app.conf.task_acks_late = True


def report(line):
    print(line, flush=True)


@app.task
def add(one, other):
    report(f"sum {one + other}")


@app.task(bind=True)
def fail_twice(task):
    if task.request.retries < 2:
        raise task.retry(countdown=0)
    report(f"retries {task.request.retries}")


@app.task
def later(due):
    report("countdown kept" if time.time() >= due else "countdown broken")


@app.task
def step(number):
    report(f"step {number}")


if __name__ == "__main__":
    add.delay(2, 3)
    fail_twice.delay()
    later.apply_async([time.time() + 2], countdown=2)
    for number in (1, 2, 2, 3):
        step.apply_async([number], queue="steps.fifo", MessageDeduplicationId=str(number))
