import type { SQS } from '@aws-sdk/client-sqs';

import type { RequestContract, RequestOf } from '#kafka/contracts/contract.js';
import { publishEvents } from '#kafka/contracts/ingest.contracts.js';
import { putSchedule, scheduleEvents } from '#kafka/contracts/scheduler.contracts.js';
import { parseJsonEventBytes } from '#model/events/codec/json-format.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { QueueWorker } from '../../e2e/support/queue-worker.js';
import { arnOf } from '../../e2e/support/sqs-front.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import type { ForeignProgram } from '../../support/foreign-program.js';
import type { ModuleApp } from '../../support/module-app.js';
import { untilMatches } from '../../support/until-passes.js';

/** One try to get an event into a topic with a key. */
export interface Attempt {
  readonly app: ModuleApp;
  readonly program: ForeignProgram;
  readonly key: string;
  /** The key's tenant. */
  readonly tenant: string | null;
  /** The key's clients. */
  readonly client: MillraceClient;
  readonly sqs: SQS;
  readonly topic: string;
  /** Another topic, which the key may use. Moved events come from it. */
  readonly origin: string;
  /** A third topic, which the key may use too. */
  readonly spare: string;
  /** The attributes that the sender tries to set. */
  readonly claims: Readonly<Record<string, string>>;
  readonly data: string;
  /** The paths of definitions that would otherwise keep publishing. The test deletes them. */
  readonly leftovers: string[];
}

interface Way {
  /** Its files in `src/modules` that publish or check events. */
  readonly files: readonly string[];
  /** Rejects if Millrace refuses at once. */
  readonly send: (attempt: Attempt) => Promise<unknown>;
}

const SECRET = 'a-long-random-token';

const eventOf = ({ claims, data }: Attempt) => ({
  specversion: '1.0',
  id: '1',
  source: '/shop',
  type: 'paid',
  ...claims,
  data,
});

const post = ({ client, topic }: Attempt, route: string, format: string, json: unknown) =>
  client.must('POST', `/v1/topics/${topic}/${route}`, {
    json,
    headers: { 'content-type': `application/${format}+json` },
  });

async function command<Request>(
  { program, key }: Attempt,
  contract: RequestContract<Request, unknown>,
  request: Request,
): Promise<void> {
  const { error } = await program.command(contract, request, key);
  if (error !== undefined) throw new Error(error.code);
}

/** Lets `put` create a schedule with the key, and then makes it run. */
async function runSchedule(
  { app, topic, data, leftovers, ...attempt }: Attempt,
  put: (request: RequestOf<typeof putSchedule>, path: string) => Promise<unknown>,
): Promise<void> {
  const { tenant = attempt.tenant, ...claims } = attempt.claims;
  const id = uniqueName('cron');
  const path = `/v1/schedules/${id}${tenant ? `?tenant=${tenant}` : ''}`;
  const schedule = { topic, event: { ...claims, data }, cron: '@yearly' };
  await put({ id, ...(tenant && { tenant }), schedule }, path);
  leftovers.push(path);
  // Only the operator may ask for a run in each second.
  await app.client.must('PUT', path, { json: { ...schedule, cron: '* * * * * *' } });
}

const prefixed = <Value>({ claims }: Attempt, valueOf: (text: string) => Value) =>
  Object.fromEntries(Object.entries(claims).map(([name, text]) => [`ce-${name}`, valueOf(text)]));

/** The operator creates a queue for the key's tenant. */
async function queueOn(topic: string, { app, tenant, leftovers }: Attempt, queue = {}) {
  const id = await app.client.createQueue(topic, { tenant, allTenants: tenant === null, queue });
  leftovers.push(`/v1/subscriptions/${id}`);
  return id;
}

/** Writes the event to Kafka directly, so that only its move meets the rules. */
async function storeInOrigin(attempt: Attempt): Promise<void> {
  const json = JSON.stringify({ ...eventOf(attempt), tenant: attempt.tenant });
  const record = toRecord(parseJsonEventBytes(Buffer.from(json)));
  await attempt.app.log.publisher.publish(attempt.origin, [record]);
}

/** Every way in which a user gets an event into a topic. */
export const ways = {
  rest: {
    files: ['ingest/http/publish.controller.ts'],
    send: (attempt) => post(attempt, 'events', 'cloudevents', eventOf(attempt)),
  },
  batch: {
    files: ['ingest/http/publish.controller.ts'],
    send: (attempt) => post(attempt, 'events', 'cloudevents-batch', [eventOf(attempt)]),
  },
  command: {
    files: ['ingest/kafka/publish.handlers.ts'],
    send: (attempt) =>
      command(attempt, publishEvents, { topic: attempt.topic, events: [eventOf(attempt)] }),
  },
  sqs: {
    files: ['sqs/use-cases/send-messages.ts'],
    send: async (attempt) =>
      attempt.sqs.sendMessage({
        QueueUrl: await queueOn(attempt.topic, attempt),
        MessageBody: attempt.data,
        MessageAttributes: prefixed(attempt, (StringValue) => ({
          DataType: 'String',
          StringValue,
        })),
      }),
  },
  source: {
    files: ['sources/use-cases/receive-request.ts'],
    async send(attempt) {
      const { client, topic, claims } = attempt;
      const headers = prefixed(attempt, String);
      const settings = { provider: 'token', secrets: [SECRET], keepHeaders: Object.keys(headers) };
      const json = { topic, tenant: claims['tenant'], ...settings };
      const { id } = await client.must<{ id: string }>('POST', '/v1/sources', { json });
      // A provider does not learn which rule has refused its event.
      await client.call('POST', `/in/${id}`, { key: SECRET, headers, json: eventOf(attempt) });
    },
  },
  scheduled: {
    files: ['scheduler/use-cases/schedule-events.ts', 'scheduler/use-cases/publish-due-events.ts'],
    send: (attempt) =>
      post(attempt, 'scheduled-events?delaySeconds=0', 'cloudevents', eventOf(attempt)),
  },
  scheduledCommand: {
    files: ['scheduler/use-cases/schedule-events.ts'],
    send: (attempt) =>
      command(attempt, scheduleEvents, {
        topic: attempt.topic,
        events: [eventOf(attempt)],
        delaySeconds: 0,
      }),
  },
  cron: {
    files: ['scheduler/use-cases/put-schedule.ts'],
    send: (attempt) =>
      runSchedule(attempt, ({ schedule }, path) =>
        attempt.client.must('PUT', path, { json: schedule }),
      ),
  },
  cronCommand: {
    files: ['scheduler/use-cases/put-schedule.ts'],
    send: (attempt) => runSchedule(attempt, (request) => command(attempt, putSchedule, request)),
  },
  deadLetter: {
    files: ['queues/use-cases/move-dead-letters.ts'],
    async send(attempt) {
      const id = await queueOn(attempt.origin, attempt);
      const json = { queue: { deadLetterTopic: attempt.topic } };
      await attempt.client.must('PATCH', `/v1/subscriptions/${id}`, { json });
      await storeInOrigin(attempt);
      const worker = new QueueWorker(attempt.client, id);
      await worker.settle('reject', await worker.lease(1));
    },
  },
  outcome: {
    files: ['queues/use-cases/send-outcomes.ts'],
    async send(attempt) {
      const id = await queueOn(attempt.origin, attempt);
      const json = { queue: { outcomeTopic: attempt.topic, shareOutcomes: true } };
      await attempt.client.must('PATCH', `/v1/subscriptions/${id}`, { json });
      await storeInOrigin(attempt);
      const worker = new QueueWorker(attempt.client, id);
      await worker.settle('reject', await worker.lease(1), { reason: attempt.data });
    },
  },
  moveTask: {
    files: ['sqs/use-cases/move-messages.ts'],
    async send(attempt) {
      const { topic, origin, sqs } = attempt;
      // A task moves only the messages of a dead-letter queue.
      await queueOn(attempt.spare, attempt, { deadLetterTopic: origin });
      const source = await queueOn(origin, attempt);
      const DestinationArn = arnOf(await queueOn(topic, attempt));
      await storeInOrigin(attempt);
      await untilMatches(() => attempt.client.must('GET', `/v1/queues/${source}/stats`), {
        backlog: 1,
      });
      await sqs.startMessageMoveTask({ SourceArn: arnOf(source), DestinationArn });
    },
  },
} satisfies Record<string, Way>;

export type WayName = keyof typeof ways;

/** The other files in `src/modules` that publish, each with the reason why it is no way in. */
export const otherPublishers = {
  'ingest/use-cases/publish-events.ts':
    'It serves the ways of ingest, and drops the repeats of all.',
  'ingest/use-cases/publish-each-event.ts': 'It serves the REST way of ingest, event by event.',
  'ingest/use-cases/store-entries.ts': 'It serves the ways of the other modules.',
  'activity/notifications/use-cases/send-notifications.ts': 'No user chooses these events.',
};
