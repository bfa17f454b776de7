-- The table as it is now: the last change of each key, unless that is a deletion or its tombstone.
WITH latest AS (
  SELECT json_transform(data, '{"after": {
    "id": "BIGINT", "status": "VARCHAR", "total": "DECIMAL(10, 2)", "due_on": "DATE"
  }}').after AS after
  FROM '.millrace/files/lake/order-history/**/*.parquet'
  QUALIFY row_number() OVER (PARTITION BY key ORDER BY "offset" DESC) = 1
)
SELECT unnest(after) FROM latest WHERE after.id IS NOT NULL ORDER BY after.id;
