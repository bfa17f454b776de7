INSERT INTO orders VALUES (
  9007199254740993, 'c2a4d6e8-0f13-4b57-89ab-cdef01234567', 'placed', 1250.00, 1.08250000000000000001,
  3, 0.1, 412.75, true, E'Für Zoë 🎁\n"fragile"', '{express,insured}', '{"city": "Köln"}', '\x00ff10',
  '2026-12-24', '17:30:00.25', '2026-12-02 08:15:30.123456', '1969-12-31 23:59:59.999',
  '2026-12-02 10:15:30.5+02', '2 days 3 hours'
);

UPDATE orders SET status = 'paid' WHERE id = 9007199254740993;

-- A new column gives the later events a new schema.
ALTER TABLE orders ADD COLUMN discount numeric(6, 2);
UPDATE orders SET status = 'shipped', discount = -12.50 WHERE id = 9007199254740993;

DELETE FROM orders WHERE id = 1;
