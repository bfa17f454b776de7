/** Values that the examples of routes, commands and domain events share. Import them as `* as sample`. */
export const at = '2026-03-02T09:30:00.000Z';
export const later = '2026-03-02T09:30:30.000Z';
export const nextWeek = '2026-03-09T09:30:00.000Z';
export const uid = '019cade1-6a40-7c3e-9d52-6f1b0a8e4c77';
export const messageId = 'msg_4kq5vx2mt7bn6cr3slw3zpa2de';
export const order = { orderId: '1042', total: 59.9 };
export const event = {
  specversion: '1.0',
  id: 'order-1042',
  source: '/shop',
  type: 'order.created',
  time: at,
  partitionkey: '1042',
  data: order,
};
export const position = { messageId, topic: 'orders', partition: 0, offset: 41 };
export const envelope = { ...position, key: event.partitionkey, event };
export const receipt = 'AZyt…';
export const cursor = 'AQGc…';

/** An event in both formats of a stream. */
export const streamed = (item: object) => ({
  'text/event-stream': `id: ${cursor}\ndata: ${JSON.stringify(item)}\n\n`,
  'application/x-ndjson': `${JSON.stringify({ ...item, cursor })}\n`,
});

/** The last page of a list. */
export const page = <Item>(item: Item) => ({ data: [item], nextCursor: null });

/** An operation that has started. */
export const operation = (type: string, kind = 'webhook') => ({
  id: `op-${kind}-${uid}`,
  subscriptionUid: uid,
  type,
  status: 'running',
  total: 1,
  delivered: 0,
  failed: 0,
  createdAt: at,
  finishedAt: null,
});

/** The part of a dry run's response that carries it out. */
export const confirmable = { confirmation: 'v1.…', expiresAt: later };

/** A file that a batch subscription has written. */
export const file = {
  url: 's3://lake/orders/….parquet',
  partition: 0,
  fromOffset: 0,
  toOffset: 42,
  events: 42,
  sizeBytes: 1830,
  writtenAt: at,
};

/** The health of a subscription about which there is nothing to report. */
export const healthy = {
  state: 'healthy',
  reason: null,
  message: null,
  since: at,
  losesAt: null,
  lastGap: null,
} as const;
