#!/usr/bin/env bash
# confluent-kafka 2.16.2 (PyPI) cannot read its own Avro records of five bytes or fewer if the schema's
# id is in a header. AvroDeserializer asks for six bytes, as if each record had a frame, before it
# looks at the headers. Most keys are that short: {"id": 42} has one byte. Expected: the key. Seen:
# SerializationError "Expecting data framing of length 6 bytes or more", while a larger id is read.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check 'confluent-kafka[avro,schemaregistry]==2.16.2'
seen=$("$folder/bin/python" - <<'PY'
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError

registry = SchemaRegistryClient.new_client({"url": "mock://"})
schema = '{"type":"record","name":"Key","fields":[{"name":"id","type":"long"}]}'
write = AvroSerializer(registry, schema, conf={"schema.id.serializer": header_schema_id_serializer})
for number in (42, 2**40):
    context = SerializationContext("orders", MessageField.KEY, [])
    try:
        print(AvroDeserializer(registry)(write({"id": number}, context), context), end="; ")
    except SerializationError as error:
        print(str(error)[:48], end="; ")
PY
)
echo "$(python3 --version), confluent-kafka 2.16.2: $seen"
[ "$seen" = "Expecting data framing of length 6 bytes or more; {'id': 1099511627776}; " ] ||
  { echo 'This has changed.'; exit 1; }
