"""Prints partition 0 of a topic as JSON: python read.py BROKER REGISTRY TOPIC.

Each record has its bytes in base64, and under `read` what confluent-kafka's deserializers make of
them, as JSON text in the forms of docs/reference/topics.md#avro-and-protobuf-decoding. Python's libraries do all the decoding.
"""

import json
import math
import sys
from base64 import b64encode
from ctypes import c_float
from datetime import date, time
from decimal import Decimal
from uuid import UUID

from confluent_kafka import Consumer, KafkaError, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from fastavro.read import LOGICAL_READERS
from google.protobuf.json_format import MessageToDict
from messages import message_class

broker, url, topic = sys.argv[1:]

DEBEZIUM = {
    "io.debezium.time.Date": "date",
    "io.debezium.time.MicroTime": "time-micros",
    "io.debezium.time.Timestamp": "timestamp-millis",
    "io.debezium.time.MicroTimestamp": "timestamp-micros",
    "io.debezium.data.VariableScaleDecimal": "variable-scale",
}
LOGICAL_READERS["record-variable-scale"] = lambda number, *_: Decimal(
    f"{int.from_bytes(number['value'], 'big', signed=True)}e{-number['scale']}"
)


def with_logical_type(node):
    name = node.get("connect.name")
    return {**node, "logicalType": DEBEZIUM[name]} if name in DEBEZIUM else node


class Registry(SchemaRegistryClient):
    """Gives Debezium's types the logical types that fastavro knows."""

    def get_schema(self, *args, **options):
        schema = super().get_schema(*args, **options)
        if schema.schema_type != "AVRO":
            return schema
        text = json.dumps(json.loads(schema.schema_str, object_hook=with_logical_type))
        return Schema(text, "AVRO", schema.references)


registry = Registry({"url": url})
BY_TOPIC = {"subject.name.strategy": lambda *_: None}


def from_apicurio(part, data, headers):
    """Puts Confluent's frame around a payload of Apicurio's, which Python cannot read otherwise."""
    if f"apicurio.{part}.globalId" in headers:
        schema_id = headers[f"apicurio.{part}.globalId"][4:]
    elif f"apicurio.{part}.contentId" in headers:
        schema_id = headers[f"apicurio.{part}.contentId"][4:]
    elif data.startswith(bytes(5)):
        schema_id, data = data[5:9], data[9:]
    else:
        schema_id, data = data[1:5], data[5:]
    if f"{part}-message" in headers:
        name = b"\n\x07Voucher"
        data = b"\0" + data.removeprefix(bytes([len(name)]) + name)
    return b"\0" + schema_id + data


def plain(message):
    """ProtoJSON with the names as written, zero values, 64-bit integers as numbers, and dates."""

    def converted(descriptor, fields):
        for field in descriptor.fields:
            if not isinstance(fields, dict) or field.name not in fields:
                continue
            if field.cpp_type in (field.CPPTYPE_INT64, field.CPPTYPE_UINT64):
                fields[field.name] = int(fields[field.name])
            elif field.message_type and field.message_type.full_name == "google.type.Date":
                fields[field.name] = date(**fields[field.name])
            elif field.message_type:
                converted(field.message_type, fields[field.name])
        return fields

    options = {"preserving_proto_field_name": True, "always_print_fields_with_no_presence": True}
    return converted(message.DESCRIPTOR, MessageToDict(message, **options))


def deserialize(field, data, headers):
    part = field.value
    guid = headers.get(f"__{part}_schema_id")
    if headers.get("case", b"").startswith(b"Apicurio"):
        data = from_apicurio(part, data, headers)
    elif not guid and not data.startswith(b"\0"):
        return data.decode()
    context = SerializationContext(topic, field, headers)
    if f"{part}-message" in headers:
        kind = message_class(headers[f"{part}-message"].decode())
        return plain(ProtobufDeserializer(kind, BY_TOPIC)(data, context))
    if guid:
        schema = registry.get_schema_by_guid(str(UUID(bytes=guid[1:17])))
    else:
        schema = registry.get_schema(int.from_bytes(data[1:5], "big"))
    if schema.schema_type == "JSON":
        reader = JSONDeserializer(None, schema_registry_client=registry, conf=BY_TOPIC)
    else:
        reader = AvroDeserializer(registry, conf=BY_TOPIC)
        # It ignores trailing bytes, and demands six even if the schema's id is in a header.
        data = data.ljust(6)
    return reader(data, context)


def float_json(value):
    if not math.isfinite(value):
        return f'"{json.dumps(value)}"'
    # Python has only doubles. One that was a float gets the digits of that float.
    shorter = (float(f"{value:.{digits}g}") for digits in range(1, 10))
    return repr(next((each for each in shorter if c_float(each).value == value), value))


def as_json(value):
    if isinstance(value, dict):
        return "{" + ",".join(f"{as_json(k)}:{as_json(v)}" for k, v in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(as_json, value)) + "]"
    if isinstance(value, Decimal):
        return f"{value:f}"
    if isinstance(value, float):
        return float_json(value)
    if isinstance(value, bytes):
        value = base64(value)
    elif isinstance(value, (date, time)):
        value = value.isoformat().replace("+00:00", "Z")
    elif isinstance(value, UUID):
        value = str(value)
    return json.dumps(value, ensure_ascii=False)


def base64(data):
    return None if data is None else b64encode(data).decode()


def described(message):
    headers = message.headers() or []
    parts = {MessageField.KEY: message.key(), MessageField.VALUE: message.value()}
    return {
        "name": dict(headers).get("case", b"").decode() or f"{topic} at {message.offset()}",
        **{field.value: base64(data) for field, data in parts.items()},
        "headers": {name: base64(value) for name, value in headers},
        "read": {
            field.value: as_json(deserialize(field, data, dict(headers)))
            for field, data in parts.items()
            if data is not None
        },
    }


settings = {"group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True}
consumer = Consumer({"bootstrap.servers": broker, **settings})
consumer.assign([TopicPartition(topic, 0, 0)])
records = []
while not (message := consumer.poll()).error():
    records.append(described(message))
if message.error().code() != KafkaError._PARTITION_EOF:
    sys.exit(str(message.error()))
consumer.close()
json.dump(records, sys.stdout)
