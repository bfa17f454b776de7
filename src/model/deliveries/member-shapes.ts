/** What a member of a queue's consumer group and Millrace tell each other about once a second. */
import * as s from '#lib/json/schema.js';

const MAX_PARTITIONS = 10_000;
/** A member looks at no more records while so many of a partition are unfinished. */
const MAX_UNFINISHED = 5_000;
const count = (description: string) =>
  s.integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER, description });

const finished = {
  until: count('All messages before it are finished, except for `except`.'),
  except: s.array(count('An offset.'), { maxItems: MAX_UNFINISHED }),
};

const tally = (description: string) => s.integer({ minimum: 0, maximum: 2 ** 31 - 1, description });

const reportSchema = s.closed({
  partition: s.integer({ minimum: 0, maximum: 2 ** 31 - 1 }),
  epoch: s.optional(
    count(
      "The partition's `epoch`, once the member has committed it. Leave it out while the member reads the partition from Kafka, and when it gives it up.",
    ),
  ),
  move: s.optional(
    s.closed({
      epoch: count('The move is ignored unless this is still the epoch.'),
      offset: count('Everything before it is finished. It must not lie before `startOffset`.'),
      until: s.optional(count('Finished messages from this offset on run again.')),
      handled: s.optional(
        s.closed({ from: count('The members have read Kafka from here on.'), ...finished }),
      ),
    }),
  ),
  follows: s.optional(
    s.boolean('Without `epoch`: the member takes no jobs now, but would follow a seek or a purge.'),
  ),
  handled: s.optional(
    s.closed({
      epoch: count('The epoch in which the members have left the queue to read Kafka.'),
      topicId: s.string({ maxLength: 200 }),
      ...finished,
    }),
  ),
  counts: s.optional(
    s.closed({
      succeeded: tally('Records from Kafka that have succeeded since the last response.'),
      failed: tally('Their failed attempts.'),
      succeededMsAgo: count('When the last of them began.'),
    }),
  ),
});
export type MemberReport = s.Infer<typeof reportSchema>;
/** What members have finished on Kafka, as a move states it. */
export type HandledOffsets = NonNullable<NonNullable<MemberReport['move']>['handled']>;
/** The part of a report that is for the partition's owner. */
export type KafkaWork = Pick<MemberReport, 'partition' | 'handled' | 'counts'>;

/** The fields of a member's heartbeat. */
export const heartbeatFields = {
  partitions: s.array(reportSchema, {
    maxItems: MAX_PARTITIONS,
    description: 'The partitions that the group has given the member.',
  }),
  clusterId: s.optional(
    s.string({ maxLength: 200, description: "The member's Kafka. Millrace refuses another one." }),
  ),
};
export type HeartbeatRequest = s.ObjectOf<typeof heartbeatFields>;

const attributeRule = s.object({
  ...s.partial({ header: s.string(), field: s.string() }),
  offset: s.integer('The first offset to which it applies.'),
  leaderEpoch: s.optional(s.integer('It also applies to the records of later leaders.')),
  time: s.optional(s.integer('The earliest timestamp to which it applies, in Unix ms.')),
});

const progressSchema = s.object({
  partition: s.integer(),
  epoch: s.integer('It changes with each seek, purge and move.'),
  state: s.choice(
    ['new', 'known', 'sought', 'seeking'],
    '`new`: no member has reported an epoch yet. `known`: the group knows this epoch. `sought`: a seek or a purge has come since, and wins over any commit. `seeking`: a seek or a move is under way.',
  ),
  offset: s.integer('The lowest unfinished offset. Commit it.'),
  until: s.integer('All messages before it are finished, except for `unfinished`.'),
  unfinished: s.array(
    s.array(s.integer()),
    "Each entry has an offset. It may also have the lowest 24 bits of the FNV-1a hash of that record's key, and then includes the later records with that hash.",
  ),
  startOffset: s.integer('The lowest offset to which the member may move the queue.'),
  topicId: s.string("Kafka's id of the topic. It is part of a plain record's message id."),
  attributeRules: s.optional(
    s.object(
      s.partial({ tenant: attributeRule, type: attributeRule, data: attributeRule }),
      "The topic's `tenantFrom` and `typeFrom`, if it has ever had one. From `data` on, a plain record's value is never an event.",
    ),
  ),
  isTroubled: s.boolean(
    'Whether a job needs the queue: it has failed, has a long lease or was sent again, or a cancelled or dead one lies ahead.',
  ),
  leased: s.integer('Messages whose leases have run for more than about a second.'),
});
export type MemberProgress = s.Infer<typeof progressSchema>;

/** The response to a heartbeat. Its progress is stored, so a crash of Millrace takes nothing back. */
export const heartbeatSchema = s.object({
  uid: s.string('It differs if the queue was deleted and created again.'),
  reasonToWait: s.nullable(
    s.string(),
    'Why the member must not read Kafka while Millrace is away, such as `is paused`.',
  ),
  mayReadKafka: s.boolean('Whether a member may read Kafka for a partition without trouble.'),
  rules: s.object(
    {
      ordering: s.choice(['none', 'key', 'key-or-partition', 'partition']),
      maxAttempts: s.nullable(s.integer()),
      firstBackoffSeconds: s.number(),
    },
    'The settings that a member obeys while it reads Kafka.',
  ),
  ignoresHeaders: s.boolean('Whether the topic has `cloudEventsHeaders: ignore`.'),
  isFailing: s.boolean(
    'Whether an open circuit breaker has held these partitions back for 3 s. False in a pause.',
  ),
  partitions: s.array(progressSchema),
  moved: s.array(
    s.integer(),
    'The partitions whose moves were accepted. Each gets a new epoch soon.',
  ),
});
export type Heartbeat = s.Infer<typeof heartbeatSchema>;
