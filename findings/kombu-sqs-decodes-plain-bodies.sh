#!/usr/bin/env bash
# kombu 5.7.0 (PyPI) decodes each SQS body that happens to be valid base64 of UTF-8, also with
# sqs_base64_encoding=False. So it changes some plain texts of other senders, such as codes and ids.
# Expected: "AB12" and "US12" arrive as sent. Seen: both arrive as three other bytes, while "AB-12"
# is intact.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check --no-compile \
  'kombu[sqs]==5.7.0' 'moto==5.2.7' 'boto3==1.45.8'
seen=$("$folder/bin/python" - <<'PY'
import boto3
from kombu import Connection
from moto import mock_aws

options = {"region": "us-east-1", "sqs_base64_encoding": False}
with mock_aws(), Connection("sqs://", transport_options=options) as connection:
    queue = boto3.resource("sqs", "us-east-1").create_queue(QueueName="codes")
    for body in ("AB-12", "AB12", "US12"):
        queue.send_message(MessageBody=body)
        message = connection.default_channel.basic_get("codes")
        print(repr(message.body), end="; ")
        message.ack()
PY
)
echo "$(python3 --version), kombu[sqs] 5.7.0, moto 5.2.7, boto3 1.45.8: $seen"
[ "$seen" = "b'AB-12'; b'\x00\x1dv'; b'Q-v'; " ] ||
  { echo 'This has changed.'; exit 1; }
