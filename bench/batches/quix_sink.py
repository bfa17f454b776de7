"""Writes a topic to the working directory with Quix Streams, and prints its own figures as JSON."""

import json
import re
import sys
import time
import uuid
from pathlib import Path

from quixstreams import Application
from quixstreams.sinks.community.file.formats import JSONFormat, ParquetFormat
from quixstreams.sinks.community.file.local import LocalFileSink

brokers, topic, count, file_format = sys.argv[1:]
began = None


def meters():
    status = Path("/proc/self/status").read_text()
    return {
        "seconds": time.monotonic(),
        "cpuSeconds": time.process_time(),
        "megabytes": int(re.search(r"VmHWM:\s+(\d+)", status)[1]) / 1024,
    }


def row_of(value, _key, _timestamp, headers):
    """The attributes, and the payload as text. The sink adds key and timestamp."""
    global began
    began = began or time.monotonic()
    return {**{name: text.decode() for name, text in headers}, "data": value}


app = Application(
    broker_address=brokers,
    consumer_group=str(uuid.uuid4()),
    auto_offset_reset="earliest",
    loglevel="ERROR",
    # By default, librdkafka pauses for a second whenever its queue is full.
    consumer_extra_config={"fetch.queue.backoff.ms": 10},
)
encoding = JSONFormat(compress=True) if file_format == "ndjson" else ParquetFormat()
events = app.dataframe(app.topic(topic, value_deserializer="str"))
events.apply(row_of, metadata=True).sink(LocalFileSink(format=encoding))
before = meters()
app.run(count=int(count), collect=False)
before["seconds"] = began
print(json.dumps({name: value - before[name] for name, value in meters().items()}))
