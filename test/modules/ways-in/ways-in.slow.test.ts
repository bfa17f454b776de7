import { jest } from '@jest/globals';
import { startBroker, type RunningBroker } from 'millrace-broker';
import { join } from 'node:path';

import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { errorCode } from '#lib/errors/error-code.js';
import { readSources } from '../../architecture/support/sources.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { startModules, testBed } from '../../support/module-app.js';
import { sqsClient, type SqsCredentials } from '../../support/sqs.js';
import { IngestApp } from '../ingest/ingest-app.js';
import { HASTY, rules, TENANT, USUAL, type Outcome, type Rule } from './rules.js';
import { otherPublishers, ways, type Attempt, type WayName } from './ways.js';

const MODULES = [
  'access',
  'ingest',
  'queues',
  'scheduler',
  'sources',
  'sqs',
  'subscriptions',
] as const;
const WHOLE_DISK = 1e15;

let broker: RunningBroker;
let app: IngestApp;
let program: ForeignProgram;
let spare: string;

/** The codes of the refusals that came after a user's request had succeeded, by topic. */
const lateRefusals = new Map<string, string | undefined>();

function recordLateRefusals(): void {
  const { publish } = IngestClient.prototype;
  jest.spyOn(IngestClient.prototype, 'publish').mockImplementation(function (
    this: IngestClient,
    call,
  ) {
    const stored = publish.call(this, call);
    stored.catch((error: unknown) => {
      const code = errorCode(error);
      // An outcome that is too large comes again in a shorter form.
      if (code !== 'INGEST.EVENT_TOO_LARGE' || !call.event.type.startsWith('millrace.message.'))
        lateRefusals.set(call.topic, code);
    });
    return stored;
  });
}

/** Overdraws a tenant's rate by 999 seconds. */
async function useUpRate(tenant: string): Promise<void> {
  await app.client.must('PUT', `/v1/tenants/${tenant}`, {
    json: { limits: { eventsPerSecond: 1 } },
  });
  await app.tableOf(tenantsState).caughtUp();
  const event = { specversion: '1.0', id: '1', source: '/shop', type: 'paid', tenant };
  await app.client.must('POST', `/v1/topics/${spare}/events`, {
    json: Array.from({ length: 1_000 }, () => event),
    headers: { 'content-type': 'application/cloudevents-batch+json' },
  });
}

beforeAll(async () => {
  // For topics with other names, this broker's disk is full.
  const reserveTopicPrefixes = ['millrace.', 'topic-'];
  broker = await startBroker({ reserveBytes: WHOLE_DISK, reserveTopicPrefixes });
  const bed = await testBed(`127.0.0.1:${broker.port}`);
  app = new IngestApp(await startModules(bed, MODULES), bed);
  program = await ForeignProgram.start(app.client.installation);
  spare = (await app.createTopic()).name;
  recordLateRefusals();
  await useUpRate(HASTY);
});

afterAll(async () => {
  jest.restoreAllMocks();
  await program.stop();
  await app.stop();
  await broker.stop();
});

async function prepare(rule: Rule): Promise<Attempt> {
  const {
    scopes = ['publish', 'consume', 'manage'],
    tenant = TENANT,
    claims = {},
    data = 'text',
  } = rule;
  const name = uniqueName(rule.isDiskFull ? 'full' : 'topic');
  app.putSchema(await app.createTopic({ name, ...rule.topic }), '*', { type: 'number' });
  const topics = { topic: name, origin: (await app.createTopic()).name, spare };
  const json = { scopes, tenant, topics: rule.names?.map((each) => topics[each]), sqs: true };
  const { key, ...credentials } = await app.client.must<SqsCredentials & { key: string }>(
    'POST',
    '/v1/keys',
    { json },
  );
  const sqs = sqsClient(app.client.installation.url('POST', '/'), credentials, { maxAttempts: 1 });
  const client = app.client.as(key);
  return { app, program, key, tenant, client, sqs, ...topics, claims, data, leftovers: [] };
}

/** Millrace's code in an error's message, or else the name of SQS's error. */
const codeIn = ({ name, message }: Error): string =>
  /\b[A-Z_]+\.[A-Z_]+\b/.exec(message)?.[0] ?? name;

/** Sends an event, and waits until it is stored or refused. */
async function observe(rule: Rule, way: WayName) {
  const attempt = await prepare(rule);
  try {
    const early = await ways[way].send(attempt).then(() => undefined, codeIn);
    const look = async () => ({
      code: early ?? lateRefusals.get(attempt.topic),
      headers: (await app.stored(attempt.topic))[0]?.headers,
    });
    return await eventually(look, ({ code, headers }) => (code ?? headers) !== undefined);
  } finally {
    attempt.sqs.destroy();
    for (const path of attempt.leftovers) await app.client.must('DELETE', path);
  }
}

function observationOf(outcome: Outcome): object {
  if (typeof outcome === 'string') return { code: outcome };
  if ('stored' in outcome) return { headers: expect.objectContaining(outcome.stored) };
  return { headers: expect.not.objectContaining({ [outcome.storedWithout]: expect.anything() }) };
}

describe('every way in', () => {
  it('is in the table', () => {
    const publishing = readSources(join(import.meta.dirname, '../../../src/modules'), '.')
      .filter(({ path }) => !/\.spec\.ts$|\/testing\//.test(path))
      .filter(({ text }) =>
        /: (IngestClient|PublishEvents|EventWriter|TopicRules)\b|\.publisher\b/.test(text),
      );
    const listed = [
      ...Object.values(ways).flatMap(({ files }) => files),
      ...Object.keys(otherPublishers),
    ];
    expect(new Set(publishing.map(({ path }) => path))).toEqual(new Set(listed));
  });

  it.each(rules.map((rule) => [rule.name, rule] as const))(
    'obeys the rule of %s',
    async (_, rule) => {
      const storage = app.app.get<{ reserveBytes: number }>(storageConfig.KEY, { strict: false });
      storage.reserveBytes = rule.isDiskFull ? WHOLE_DISK : 0;
      const expected: Record<string, object> = {};
      const observed: Record<string, object> = {};
      await Promise.all(
        Object.entries(rule.cells).map(async ([way, cell]) => {
          if (typeof cell === 'object' && 'notApplicable' in cell) return;
          expected[way] = observationOf(cell === USUAL ? rule.usual : cell);
          observed[way] = await observe(rule, way as WayName);
        }),
      );
      expect(observed).toEqual(expected);
    },
  );
});
