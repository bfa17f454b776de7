#!/usr/bin/env bash
# confluent-kafka 2.16.2 (PyPI) reads a record with the wrong schema if a service passes on the headers
# of the record that it consumed, as one does for tracing. header_schema_id_serializer appends its
# __value_schema_id to a list of headers, and the deserializer takes the first of that name: the old
# one. Kafka's convention, and Confluent's Java deserializer, take the last. Expected: the invoice.
# Seen: no error, and the invoice's values under the order's field names.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check 'confluent-kafka[avro,schemaregistry]==2.16.2'
seen=$("$folder/bin/python" - <<'PY'
import json

from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

registry = SchemaRegistryClient.new_client({"url": "mock://"})
headers = []


def write(name, record):
    fields = [{"name": field, "type": "string"} for field in record]
    schema = json.dumps({"type": "record", "name": name, "fields": fields})
    conf = {"schema.id.serializer": header_schema_id_serializer}
    context = SerializationContext(name, MessageField.VALUE, headers)
    return AvroSerializer(registry, schema, conf=conf)(record, context), context


write("Order", {"customer": "Ada Lovelace"})
print(AvroDeserializer(registry)(*write("Invoice", {"number": "2026-0001"})))
PY
)
echo "$(python3 --version), confluent-kafka 2.16.2: $seen"
[ "$seen" = "{'customer': '2026-0001'}" ] || { echo 'This has changed.'; exit 1; }
