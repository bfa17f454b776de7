"""Uses a new queue through boto3, and prints what it saw. The Go and Java programs do the same."""

import boto3

sqs = boto3.client("sqs")
url = sqs.create_queue(QueueName="With_boto3")["QueueUrl"]


def receive(count, names=()):
    messages = []
    while len(messages) < count:
        messages += sqs.receive_message(
            QueueUrl=url, MaxNumberOfMessages=10, WaitTimeSeconds=20, MessageAttributeNames=names
        ).get("Messages", [])
    return messages


sent = sqs.send_message(
    QueueUrl=url,
    MessageBody="caf\u00e9\r\n\U0001f600",
    MessageAttributes={
        "shop.name": {"DataType": "String", "StringValue": "Z\u00fcrich"},
        "Total": {"DataType": "Number.cents", "StringValue": "1250"},
        "seal": {"DataType": "Binary", "BinaryValue": b"\x00\xff"},
    },
)
print("sent", sent["MD5OfMessageBody"], sent["MD5OfMessageAttributes"])
[part] = receive(1, ["shop.*"])
print("part", len(part["MessageAttributes"]), part["MD5OfMessageAttributes"])
sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=part["ReceiptHandle"], VisibilityTimeout=0)
[whole] = receive(1, ["All"])
print("received", whole["MD5OfBody"], whole["MD5OfMessageAttributes"])
print("seal", whole["MessageAttributes"]["seal"]["BinaryValue"].hex())
sqs.delete_message(QueueUrl=url, ReceiptHandle=whole["ReceiptHandle"])

entries = [{"Id": str(n), "MessageBody": str(n)} for n in range(10)]
entries[9]["DelaySeconds"] = 901
batch = sqs.send_message_batch(QueueUrl=url, Entries=entries)
print("batch", len(batch["Successful"]), batch["Failed"][0]["Id"], batch["Failed"][0]["Code"])
handles = [{"Id": m["MessageId"], "ReceiptHandle": m["ReceiptHandle"]} for m in receive(9)]
deleted = sqs.delete_message_batch(QueueUrl=url, Entries=handles)
assert "Failed" not in deleted
print("deleted", len(deleted["Successful"]))

sqs.send_message(QueueUrl=url, MessageBody="<" * 2**20)
print("large", len(receive(1)[0]["Body"]))

try:
    sqs.get_queue_url(QueueName="missing")
except sqs.exceptions.QueueDoesNotExist as error:
    print("missing", error.response["Error"]["Code"])
try:
    sqs.create_queue(QueueName="With_boto3", Attributes={"DelaySeconds": "1"})
except sqs.exceptions.QueueNameExists as error:
    print("exists", error.response["Error"]["Code"])
