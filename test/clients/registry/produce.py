"""Writes records with confluent-kafka's serializers: python produce.py BROKER REGISTRY TOPIC.

The header `case` names each record. The headers `key-message` and `value-message` name a Protobuf
class, which Python's deserializer needs. Millrace reads none of them.
"""

import sys
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from uuid import UUID

from confluent_kafka import Producer
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from messages import SCHEMAS, message_class

broker, url, topic = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
producer = Producer({"bootstrap.servers": broker})
IN_HEADER = {"schema.id.serializer": header_schema_id_serializer}


def under(subject, more):
    """Subjects do not depend on the topic, so a stand-in can repeat a registry's answers."""
    return {"subject.name.strategy": lambda *_: f"millrace-test.{subject}", **more}


def reference(name, subject, schema):
    subject = f"millrace-test.{subject}"
    registry.register_schema(subject, schema)
    return SchemaReference(name, subject, registry.lookup_schema(subject, schema).version)


def avro(subject, schema, value, more={}):
    return AvroSerializer(registry, schema, conf=under(subject, more)), value


def json_schema(subject, schema, value, more={}):
    return JSONSerializer(schema, registry, conf=under(subject, more)), value


def protobuf(name, fields, more={}):
    kind = message_class(name)
    subject = kind.DESCRIPTOR.file.name.replace("/", ".")
    return ProtobufSerializer(kind, registry, under(subject, more)), kind(**fields)


def fail_on(error, _):
    if error:
        sys.exit(str(error))


def send(case, value=None, key=None):
    headers = [("case", case.encode())]

    def serialize(field, part):
        if not isinstance(part, tuple):
            return part
        serializer, content = part
        if isinstance(serializer, ProtobufSerializer):
            headers.append((f"{field.value}-message", content.DESCRIPTOR.full_name.encode()))
        return serializer(content, SerializationContext(topic, field, headers))

    key, value = serialize(MessageField.KEY, key), serialize(MessageField.VALUE, value)
    producer.produce(topic, value, key, partition=0, headers=headers, on_delivery=fail_on)


ADDRESS = Schema((SCHEMAS / "address.avsc").read_text(), "AVRO")
ORDER = Schema(
    (SCHEMAS / "order.avsc").read_text(), "AVRO", [reference("common.Address", "address", ADDRESS)]
)
KEY = '{"type":"record","name":"Key","fields":[{"name":"id","type":"long"}]}'
EMPTY = '{"type":"record","name":"Ping","fields":[]}'
small = {
    "id": "",
    "status": "PLACED",
    "address": None,
    "longs": [],
    "counts": {},
    "weight": 0.0,
    "distances": [],
    "gift": False,
    "signature": b"",
    "checksum": b"\0\0",
    "total": Decimal("0.00"),
    "rate": Decimal("-0.000001"),
    "customer": UUID(int=0),
    "due_on": date(1969, 12, 31),
    "due_at": time(0),
    "opens_at": time(0),
    "placed_at": datetime(1969, 12, 31, 23, 59, 59, 999000, timezone.utc),
    "paid_at": None,
    "packed_at": datetime(1970, 1, 1),
    "payment": ("shop.Iban", {"iban": "DE02"}),
    "replaces": None,
}
full = {
    "id": 'Für Zoë 🎁\n"fragile"',
    "status": "PAID",
    "address": {"city": "Köln"},
    "longs": [2**63 - 1, -(2**63), 2**53 + 1, -5 * 10**15, -1],
    "counts": {"apples": 2**31 - 1, "": -(2**31)},
    "weight": 0.1,
    "distances": [0.1, 1e300, -2.5e-7, float("nan"), float("-inf")],
    "gift": True,
    "signature": b"\x00\xff\x10",
    "checksum": b"\xfb\x1e",
    "total": Decimal("-12345678901234567890123456.70"),
    "rate": Decimal("1.082500"),
    "customer": UUID("c2a4d6e8-0f13-4b57-89ab-cdef01234567"),
    "due_on": date(2028, 2, 29),
    "due_at": time(17, 30, 0, 250000),
    "opens_at": time(23, 59, 59, 999999),
    "placed_at": datetime(2026, 12, 2, 8, 15, 30, 120000, timezone.utc),
    "paid_at": datetime(9999, 12, 31, 23, 59, 59, 999999, timezone.utc),
    "packed_at": datetime(2026, 12, 2, 8, 15, 30, 123456),
    "payment": ("shop.Card", {"last4": "4242"}),
    "replaces": small,
}
send("Avro: all types", avro("order", ORDER, full), avro("key", KEY, {"id": 2**53 + 1}))
send("Avro: a plain key", avro("order", ORDER, {**small, "payment": 7}), b"order-7")
send("Avro: a string", avro("string", '"string"', "Zoë"), avro("string", '"string"', "order-8"))
send("Avro: bytes and a long", avro("bytes", '"bytes"', b"\x02\xff"), avro("long", '"long"', 42))
send("Avro: a tombstone", None, avro("key", KEY, {"id": 42}))

INVOICE = '{"title":"Invoice","type":"object","properties":{"to":{"type":"string"}}}'
TEXT = '{"title":"Text","type":"string"}'
invoice = {"to": "Zoë", "total": {"cents": 2**63 - 1}, "lines": [None, True, 0.5]}
send("JSON: an object", json_schema("invoice", INVOICE, invoice), json_schema("text", TEXT, "i-1"))
send("JSON: a string", json_schema("text", TEXT, "Zoë"), json_schema("invoice", INVOICE, {"id": 2}))

order = {
    "order_id": full["id"],
    "status": "PAID",
    "total": {"currency_code": "EUR", "cents": -(2**53) - 1},
    "lines": [{"sku": "a", "quantity": 2**32 - 1}, {}],
    "lowest": -(2**63),
    "highest": 2**64 - 1,
    "balance": -5 * 10**15,
    "change": -1,
    "weight": 0.1,
    "distance": float("inf"),
    "gift": True,
    "signature": b"\x00\xff\x10",
    "sizes": [1, -2, 300],
    "floor": 0,
    "voucher": 0,
    "placed_at": {"seconds": 1796199330, "nanos": 123456789},
    "promised_within": -timedelta(seconds=90.5),
    "note": {"value": ""},
    "extra": {"tags": ["a", 1.5, None], "nested": {"on": True}},
    "due_on": {"year": 2028, "month": 2, "day": 29},
}
order_key = {"order_number": 42}
send("Protobuf: all types", protobuf("shop.Order", order), protobuf("shop.OrderKey", order_key))
send("Protobuf: only zero values", protobuf("shop.Order", {}))
send("Protobuf: a new enum value", protobuf("shop.Order", {"status": 7}))
send("Protobuf: a nested message", protobuf("shop.Order.Refund", {"amount": {"cents": 5}}))
send("Protobuf: a map", protobuf("shop.Stock", {"counts": {"apples": 3}}))
send("Protobuf: a message after a map", protobuf("shop.Stock.Shelf", {"shelf_name": "top"}))
send("Protobuf: a tombstone", None, protobuf("shop.OrderKey", order_key))

# Only Confluent's registry has GUIDs.
if registry.lookup_schema("millrace-test.address", ADDRESS).guid:
    key = avro("key", KEY, {"id": 42}, IN_HEADER)
    send("GUID: Avro", avro("order", ORDER, small, IN_HEADER), key)
    send("GUID: Avro that looks like text", avro("string", '"string"', "x" * 17, IN_HEADER))
    send("GUID: an empty value", avro("ping", EMPTY, {}, IN_HEADER), key)
    send("GUID: a tombstone", None, key)
    send("GUID: JSON", json_schema("invoice", INVOICE, invoice, IN_HEADER))
    send(
        "GUID: Protobuf",
        protobuf("shop.Order.Line", {"sku": "a"}, IN_HEADER),
        protobuf("shop.OrderKey", {}, IN_HEADER),
    )

if producer.flush(120) > 0:
    sys.exit("Kafka did not acknowledge all records.")
