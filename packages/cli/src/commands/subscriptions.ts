import { Option } from 'commander';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { finish } from '../operation.js';
import type { Session } from '../session.js';
import { facts, table } from '../text.js';
import { jsonObject } from '../values.js';
import { addCreateSubscription } from './create-subscription.js';

const HEALTH_STATES = ['healthy', 'behind', 'failing', 'stalled', 'paused', 'disabled'] as const;
const PATH = '/v1/subscriptions/{id}';

/** Adds `millrace subscriptions`. */
export function addSubscriptions(program: Command, session: () => Session): void {
  const subscriptions = program
    .command('subscriptions')
    .summary('create, inspect and manage subscriptions')
    .description(
      "Each subscription gets all matching events of its topic, and has its own position in each partition. Its lag is the distance from there to the partition's end.",
    )
    .examples(
      'subscriptions create payments --topic orders --kind queue',
      'subscriptions show payments',
    );
  subscriptions
    .command('list', { isDefault: true })
    .description('list the subscriptions')
    .option('--topic <topic>', 'only those of this topic')
    .addOption(new Option('--health <state>', 'only those in this state').choices(HEALTH_STATES))
    .action((only) => list(session(), only));
  addCreateSubscription(subscriptions, session);
  subscriptions
    .command('update <id>')
    .description('change some settings, and keep the others')
    .requiredOption('--settings <json>', 'fields of the queue, webhook or batch', jsonObject)
    .examples(
      `subscriptions update exports --settings '{"perTenant":{"concurrency":2}}'`,
      `subscriptions update search --settings '{"debounce":null}'`,
    )
    .action((id, { settings }) => update(session(), id, settings));
  const add = (name: string, description: string, act: typeof show) =>
    subscriptions
      .command(`${name} <id>`)
      .description(description)
      .action((id) => act(session(), id));
  add('show', 'show its health, positions, lag and readers', show);
  add('secret', "print a webhook's signing secret", secret);
  subscriptions
    .command('test <id>')
    .description('send a test event to a webhook')
    .option('--type <type>', 'send the example of this event type')
    .action((id, { type }) => test(session(), id, type));
  subscriptions
    .command('retry <id> [ids...]')
    .description('try the named jobs or deliveries at once, or else all that are retrying')
    .action((id, ids) => retry(session(), id, ids));
  add('pause', 'stop delivering; events wait in the topic', changeStatus('pause'));
  add('resume', 'continue where it was paused or disabled', changeStatus('resume'));
  add('flush', 'write the open batches to files now', flush);
  subscriptions
    .command('delete <id>')
    .description('delete it, with its positions and dead letters')
    .option('--force', 'delete a batch subscription without writing its last events')
    .action((id, { force }) => remove(session(), id, force));
}

/** How long the list shows a loss, like the overview. */
const LOSS_LISTED_MS = 7 * 86_400_000;

function recentLoss(gap: { at: string; events: number } | null): string | null {
  if (gap === null || Date.now() - Date.parse(gap.at) >= LOSS_LISTED_MS) return null;
  return `${gap.events === 0 ? 'events' : `up to ${gap.events}`} at ${gap.at}`;
}

const list = (
  session: Session,
  only: { topic?: string; health?: (typeof HEALTH_STATES)[number] },
) =>
  session.list(
    (page) => session.request('GET', '/v1/subscriptions', { query: { ...page, ...only } }),
    ({ id, name, topic, currentTopics, kind, health, tenant }) => ({
      id,
      name,
      topic: currentTopics?.join(',') ?? topic,
      kind,
      health: health.state,
      reason: health.reason,
      lost: recentLoss(health.lastGap),
      tenant,
    }),
  );

async function show(session: Session, id: string) {
  const found = await session.request('GET', PATH, { params: { id } });
  const stats: object = await session.request('GET', `${PATH}/stats`, { params: { id } });
  const topic = found.currentTopics?.join(',') ?? found.topic;
  const { kind, filter, health, raw, transform } = found;
  const tenant = found.allTenants ? '(all)' : found.tenant;
  const form = { ...(raw && { raw }), ...(transform && { transform }) };
  const { lastGap: gap } = health;
  const {
    partitions,
    limitedGroups = [],
    undelivered: count,
    ...numbers
  } = stats as {
    undelivered?: { events: number; isExact: boolean };
    partitions?: object[];
    limitedGroups?: object[];
  };
  const undelivered = count && `${count.isExact ? '' : 'at least '}${count.events}`;
  const { subject, expiresAt } = found.webhook?.clientCertificate ?? {};
  // Only `--json` has the PEM, which would fill the screen.
  const clientCertificate = expiresAt ? { subject, expiresAt } : null;
  const webhook = found.webhook && { ...found.webhook, clientCertificate };
  // Among the other settings, null means "off". But every queue has a circuit breaker.
  const breakerThreshold = found.queue?.breakerThreshold ?? 'default';
  const settings = found.queue ? { ...found.queue, breakerThreshold } : (found.batch ?? webhook);
  const text = facts(
    {
      id,
      name: found.name,
      topic,
      kind,
      health: health.state,
      reason: health.message,
      since: health.since,
      losesAt: health.losesAt,
      lastGap: gap && { ...gap, events: gap.events || 'unknown' },
      certificateExpiresAt: health.certificateExpiresAt,
      storageWarning: health.storageWarning,
      orderWarning: health.orderWarning,
      matchWarning: health.matchWarning,
      undelivered,
      tenant,
      ...form,
      filter,
      settings,
      ...numbers,
    },
    partitions,
  );
  const waits = limitedGroups.length > 0 ? `\n\n${table(limitedGroups)}` : '';
  await session.show({ ...found, stats }, text + waits);
}

async function update(session: Session, id: string, settings: object) {
  const { kind } = await session.request('GET', PATH, { params: { id } });
  if (kind === 'stream') throw new Failure('usage', 'A stream does not take --settings.');
  const saved = await session.request('PATCH', PATH, {
    params: { id },
    body: { [kind]: settings },
  });
  await session.show(saved, `The ${kind} ${id} has the new settings.`);
}

async function secret(session: Session, id: string) {
  const found = await session.request('GET', `${PATH}/secret`, { params: { id } });
  await session.show(found, found.secrets[0]!.secret);
}

/** Longer than the longest timeout of an endpoint. */
const TEST_SECONDS = 75;

async function test(session: Session, id: string, type: string | undefined) {
  // A slow receiver is no outage of Millrace.
  session.patience.extend(TEST_SECONDS);
  const timeoutMs = TEST_SECONDS * 1_000;
  const result = await (type === undefined
    ? session.request('POST', `${PATH}/test`, { params: { id }, timeoutMs })
    : session.request('POST', `${PATH}/test/{type}`, { params: { id, type }, timeoutMs }));
  await session.show(result, facts(result));
  if (!result.delivered) throw new Failure('failed', 'The receiver did not accept the test.');
}

async function retry(session: Session, id: string, ids: string[]) {
  const body = ids.length > 0 ? { ids } : ({ state: 'retrying' } as const);
  const started = await session.request('POST', `${PATH}/retry`, { params: { id }, body });
  await session.show(started, `Events being retried now: ${started.total}.`);
}

const changeStatus = (verb: 'pause' | 'resume') => async (session: Session, id: string) => {
  const saved = await session.request('POST', `${PATH}/${verb}`, { params: { id }, retry: true });
  await session.show(saved, `The subscription ${id} is ${saved.status}.`);
};

async function flush(session: Session, id: string) {
  const started = await session.request('POST', `${PATH}/flush`, { params: { id } });
  await finish(
    session,
    started,
    ({ delivered, total }) => `Flushed ${delivered} of ${total} partitions.`,
  );
}

async function remove(session: Session, id: string, force?: boolean) {
  await session.request('DELETE', PATH, { params: { id }, query: { force } });
  await session.show({ deleted: id }, `The subscription ${id} is deleted.`);
}
