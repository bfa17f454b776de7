CREATE TYPE order_status AS ENUM ('placed', 'paid', 'shipped');

CREATE TABLE orders (
  id bigint PRIMARY KEY,
  customer uuid NOT NULL,
  status order_status NOT NULL DEFAULT 'placed',
  total numeric(10, 2) NOT NULL,
  exchange_rate numeric,
  items smallint NOT NULL DEFAULT 1,
  weight real,
  distance double precision,
  gift boolean NOT NULL DEFAULT false,
  note text,
  tags text[],
  address jsonb,
  signature bytea,
  due_on date,
  due_at time,
  packed_at timestamp,
  printed_at timestamp(3),
  placed_at timestamptz NOT NULL,
  promised_within interval
);

-- Without this, an update or a delete has only the key of the old row.
ALTER TABLE orders REPLICA IDENTITY FULL;

-- Debezium reads this row in its first snapshot.
INSERT INTO orders (id, customer, total, placed_at)
VALUES (1, '7d0e8f4c-1b7a-4c55-9d3e-2a6f0c9b1e11', 12.50, '2026-12-01 09:00:00Z');
