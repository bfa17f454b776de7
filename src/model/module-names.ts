/** The domain modules. Each owns a folder in src/modules, a Postgres schema and a consumer group. */
export const moduleNames = [
  'access',
  'catalog',
  'ingest',
  'scheduler',
  'sources',
  'subscriptions',
  'streams',
  'queues',
  'sqs',
  'webhooks',
  'batches',
  'activity',
  'cluster',
] as const;

/** One of the domain modules. */
export type ModuleName = (typeof moduleNames)[number];
