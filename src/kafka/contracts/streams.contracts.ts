import * as s from '#lib/json/schema.js';
import { offlineFields, progressSchema } from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { defineCommand } from './contract.js';
import { kindRequests } from './delivery-requests.js';
import { subscriptionErrors, urlText } from './request-schemas.js';

/** A stream subscription's progress in one partition. */
const streamPartition = s.object({
  partition: s.integer(),
  committedOffset: s.integer('The next offset to read.'),
  startOffset: s.integer(),
  endOffset: progressSchema.properties.endOffset,
  lag: s.integer('Offsets from the cursor to the end.'),
  leased: s.boolean('Whether a reader has its lease now.'),
});

/** A stream subscription's progress. */
export const streamStatsFields = {
  readers: s.integer('Open connections that read it.'),
  partitions: s.array(streamPartition),
  ...offlineFields,
};
export type StreamStats = s.ObjectOf<typeof streamStatsFields>;

/** The requests about stream subscriptions. */
export const streamRequests = kindRequests<StreamStats>('streams', 'stream', {
  description: 'Progress of a stream subscription per partition.',
  fields: streamStatsFields,
});

/** Commits a cursor: POST /v1/streams/{id}/commit as a command. */
export const commitCursor = defineCommand({
  name: 'streams.cursor.commit.v1',
  owner: 'streams',
  partitions: 3,
  description: 'Commits a stream cursor. Fails if another reader has taken over one of its leases.',
  schema: s.closed({ subscription: urlText("The stream's id."), cursor: s.string() }),
  replySchema: s.object({ committed: s.confirmed() }),
  twin: ['POST /v1/streams/{id}/commit'],
  scopes: ['consume'],
  errors: [
    ...subscriptionErrors,
    'SUBSCRIPTIONS.BROKEN',
    'REQUEST.CURSOR_INVALID',
    'STREAMS.LEASE_LOST',
  ],
  repeat: 'It commits the same cursor again, which skips no event.',
  example: {
    request: { subscription: 'audit', cursor: sample.cursor },
    reply: { committed: true },
  },
});
