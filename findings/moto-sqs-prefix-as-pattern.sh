#!/usr/bin/env bash
# moto 5.2.7 (PyPI) reads the QueueNamePrefix of ListQueues as a regular expression, so the dot in
# the name of a FIFO queue matches any character. Expected: the prefix "orders." lists only
# orders.fifo. Seen: it also lists orders-dead.fifo.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check --no-compile \
  'moto==5.2.7' 'boto3==1.45.8'
seen=$("$folder/bin/python" - <<'PY'
import boto3
from moto import mock_aws

with mock_aws():
    sqs = boto3.client("sqs", "us-east-1")
    for name in ("orders.fifo", "orders-dead.fifo", "mail.fifo"):
        sqs.create_queue(QueueName=name, Attributes={"FifoQueue": "true"})
    print(*(url.split("/")[-1] for url in sqs.list_queues(QueueNamePrefix="orders.")["QueueUrls"]))
PY
)
echo "$(python3 --version), moto 5.2.7, boto3 1.45.8: $seen"
[ "$seen" = "orders.fifo orders-dead.fifo" ] ||
  { echo 'This has changed.'; exit 1; }
