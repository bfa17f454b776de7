#!/usr/bin/env bash
# duckdb 2.0.1 (PyPI) passes a JSON number with a fraction through a double when `->>` extracts it
# as text, so a cast of that text to DECIMAL is silently wrong. json_transform keeps all digits of
# the same document. Seen for 1234567890123456.78: 1234567890123456.80 and 1234567890123456.78.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder"
"$folder/bin/pip" install --quiet --disable-pip-version-check duckdb==2.0.1
seen=$("$folder/bin/python" - <<'PY'
import duckdb
print(*duckdb.sql("""
  SELECT (data ->> 'total')::DECIMAL(30, 2), json_transform(data, '{"total":"DECIMAL(30,2)"}').total
  FROM (SELECT '{"total":1234567890123456.78}' AS data)""").fetchall()[0])
PY
)
echo "$(python3 --version), duckdb 2.0.1: with ->> and with json_transform: $seen"
[ "$seen" = '1234567890123456.80 1234567890123456.78' ] || { echo 'This has changed.'; exit 1; }
