"""Ships the paid orders. It knows only SQS: boto3 reads Millrace's address and key from AWS_*."""

import json
import logging

import boto3
from botocore.config import Config

# By default boto3 gives up sooner than Millrace restarts.
sqs = boto3.resource("sqs", config=Config(retries={"mode": "standard", "max_attempts": 20}))
queue = sqs.get_queue_by_name(QueueName="shipping")


def ship(order):
    # An order can come twice. A real shop gives its carrier the id as an idempotency key.
    print(f"shipped {order['id']} to {order['customer']}", flush=True)


print("ready for paid orders", flush=True)
while True:
    for message in queue.receive_messages(MaxNumberOfMessages=10, WaitTimeSeconds=20):
        try:
            ship(json.loads(message.body))
        except Exception:
            # The queue delivers the message again, and at last makes it a dead letter.
            logging.exception("could not ship %s", message.message_id)
        else:
            message.delete()
