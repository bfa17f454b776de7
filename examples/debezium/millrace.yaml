topics:
  # Millrace adopts the topic that Debezium writes.
  shop.public.orders:
    decode: registry

subscriptions:
  # Paid orders, shipped orders and deletions. Changes of one row arrive in their order.
  order-changes:
    topic: shop.public.orders
    kind: webhook
    start: earliest
    filter:
      any:
        - data: { exact: { after.status: [paid, shipped] } }
        - data: { exact: { op: d } }
    webhook:
      url: ${WEBHOOK_URL}
      ordering: key

  # Every change, for analysts.
  order-history:
    topic: shop.public.orders
    kind: batch
    start: earliest
    batch:
      files: { url: 'file:lake' }
