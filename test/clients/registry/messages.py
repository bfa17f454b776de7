"""Compiles the Protobuf files in schemas/, and gives their classes by name."""

import importlib
import sys
import tempfile
from pathlib import Path

from google.protobuf import descriptor_pool, message_factory
from google.type import date_pb2
from grpc_tools import protoc

SCHEMAS = Path(__file__).parent / "schemas"
FILES = [path.relative_to(SCHEMAS) for path in sorted(SCHEMAS.rglob("*.proto"))]
INCLUDES = [SCHEMAS, Path(protoc.__file__).parent / "_proto", Path(date_pb2.__file__).parents[2]]

with tempfile.TemporaryDirectory() as folder:
    includes = [f"-I{include}" for include in INCLUDES]
    if protoc.main(["protoc", *includes, f"--python_out={folder}", *map(str, FILES)]) != 0:
        sys.exit("protoc failed")
    sys.path.insert(0, folder)
    for file in FILES:
        importlib.import_module(".".join(file.with_suffix("").parts) + "_pb2")


def message_class(name):
    return message_factory.GetMessageClass(descriptor_pool.Default().FindMessageTypeByName(name))
