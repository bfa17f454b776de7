#!/usr/bin/env bash
# Celery 5.7.0 (PyPI) sends the retry of a task to an SQS FIFO queue without the MessageGroupId of
# the task. So a retry can run beside other tasks of its group, and the retries of all groups wait
# for each other. Expected: both sends have the group "ada". Seen: the retry has the group
# "default".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check --no-compile \
  'celery[sqs]==5.7.0' 'kombu==5.7.0' 'moto==5.2.7' 'boto3==1.45.8'
seen=$("$folder/bin/python" - <<'PY'
import threading

import botocore.handlers
from celery import Celery
from celery.contrib.testing.worker import start_worker
from moto import mock_aws

groups, done = [], threading.Event()
record = lambda params, **_: groups.append(params["MessageGroupId"])
botocore.handlers.BUILTIN_HANDLERS.append(("provide-client-params.sqs.SendMessage", record))
app = Celery(broker="sqs://")
app.conf.task_default_queue = "jobs.fifo"
app.conf.broker_transport_options = {"region": "us-east-1", "wait_time_seconds": 1}


@app.task(bind=True, name="job")
def job(task):
    if task.request.retries == 0:
        raise task.retry(countdown=0)
    done.set()


# The event loop receives with its own HTTP client, which moto cannot intercept.
with mock_aws(), start_worker(app, perform_ping_check=False, use_eventloop=False):
    job.apply_async(MessageGroupId="ada")
    assert done.wait(60)
print(*groups)
PY
)
echo "$(python3 --version), celery[sqs] 5.7.0, kombu 5.7.0, moto 5.2.7, boto3 1.45.8: $seen"
[ "$seen" = "ada default" ] ||
  { echo 'This has changed.'; exit 1; }
