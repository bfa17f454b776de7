"""Downloads a subscription's folder from the bucket `lake`, and prints DuckDB's view as JSON."""

import json
import pathlib
import sys
import tempfile

import boto3
import duckdb

endpoint, folder, file_format = sys.argv[1:]
s3 = boto3.client(
    "s3",
    endpoint_url=endpoint,
    region_name="us-east-1",
    aws_access_key_id="a",
    aws_secret_access_key="b",
)
assert s3.get_bucket_versioning(Bucket="lake")["Status"] == "Enabled"
pages = s3.get_paginator("list_object_versions").paginate(Bucket="lake", Prefix=f"{folder}/")
versions = [version for page in pages for version in page["Versions"]]

with tempfile.TemporaryDirectory() as copy:
    for version in versions:
        path = pathlib.Path(copy, version["Key"])
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(s3.get_object(Bucket="lake", Key=version["Key"])["Body"].read())
    extension = "parquet" if file_format == "parquet" else "ndjson.gz"
    duckdb.sql("SET enable_progress_bar = false")
    duckdb.sql(
        f"CREATE TABLE events AS FROM read_{file_format}('{copy}/**/*.{extension}', filename = true)"
    )
    [(distinct,)] = duckdb.sql('SELECT count(DISTINCT (partition, "offset")) FROM events').fetchall()
    rows = duckdb.sql(
        f"""SELECT partition, "offset", lower(hex(data)), replace(filename, '{copy}', 's3://lake')
            FROM events ORDER BY 1, 2"""
    ).fetchall()

objects = [f"s3://lake/{version['Key']} {version['Size']}" for version in versions]
json.dump({"versions": objects, "distinct": distinct, "rows": rows}, sys.stdout)
