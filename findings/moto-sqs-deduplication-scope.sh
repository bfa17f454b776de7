#!/usr/bin/env bash
# moto 5.2.7 (PyPI) accepts DeduplicationScope=messageGroup, but still deduplicates across the whole
# FIFO queue. Two groups send a message with the same deduplication id. Expected: both arrive. Seen:
# the second send succeeds and its message does not arrive, with either FifoThroughputLimit.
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
    for limit in ("perQueue", "perMessageGroupId"):
        queue = boto3.resource("sqs", "us-east-1").create_queue(
            QueueName=f"{limit}.fifo",
            Attributes={"FifoQueue": "true", "DeduplicationScope": "messageGroup", "FifoThroughputLimit": limit},
        )
        for group in ("ada", "bob"):
            queue.send_message(MessageBody=group, MessageGroupId=group, MessageDeduplicationId="1")
        print(limit, *(message.body for message in queue.receive_messages(MaxNumberOfMessages=10)), end="; ")
PY
)
echo "$(python3 --version), moto 5.2.7, boto3 1.45.8: $seen"
[ "$seen" = "perQueue ada; perMessageGroupId ada; " ] ||
  { echo 'This has changed.'; exit 1; }
