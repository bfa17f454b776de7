import type { components } from '@millrace/client';
import { Option } from 'commander';

import type { Command } from '../command.js';
import { codeOf } from '../failure.js';
import { isMessageId, NAME_FORMS, noMatch, recordsNamed, type Place } from '../record-name.js';
import type { Session } from '../session.js';
import { facts, printable, printableLines, stateText } from '../text.js';
import { atLeast, duration } from '../values.js';

type Attempt = components['schemas']['AttemptView'];

interface ListOptions {
  readonly limit: number;
  readonly last?: number;
  readonly tenant?: string;
  readonly status?: Attempt['status'];
  readonly type?: string;
  readonly eventId?: string;
  readonly messageId?: string;
}

const STATUSES = ['completed', 'failed', 'dead', 'released'] as const;
const DELIVERY = '/v1/subscriptions/{id}/deliveries/{deliveryId}';

/** Adds `millrace deliveries`. */
export function addDeliveries(program: Command, session: () => Session): void {
  const deliveries = program
    .command('deliveries')
    .summary('find out what was sent to whom, and with which result')
    .description("Shows a webhook's deliveries. An attempt appears a few seconds after it ends.")
    .examples(
      'deliveries list mail --state dead',
      'deliveries attempts --tenant acme --event-id order-1042',
      'deliveries show mail order-1042',
    );
  deliveries
    .command('list <webhook>')
    .description("list a webhook's deliveries with their states")
    .option('--state <state>', 'only those in this state, such as waiting, retrying or dead')
    .option('--type <type>', 'only events of this type')
    .option('--group <id>', 'only those of this failure group')
    .option('--limit <count>', 'the maximum number to show', atLeast(1), 50)
    .action((id, options) => listDeliveries(session(), id, options));
  deliveries
    .command('attempts [subscription]')
    .description("list the attempts of a subscription or of a tenant's webhooks, newest first")
    .option('--tenant <tenant>', "without a subscription: this tenant's; default: the key's own")
    .addOption(new Option('--status <status>', 'only those with this result').choices(STATUSES))
    .option('--type <type>', 'only events of this type')
    .option('--event-id <id>', 'only events with this id')
    .option('--message-id <id>', 'only the event with this webhook-id')
    .option('--last <duration>', 'how far to look back: 30m, 12h', duration)
    .option('--limit <count>', 'the maximum number to show', atLeast(1), 50)
    .action((id, options, command) => {
      if (id !== undefined && options.tenant !== undefined)
        command.error('error: name a subscription or --tenant, not both');
      return listAttempts(session(), id, options);
    });
  deliveries
    .command('show')
    .argument('<subscription>')
    .argument('<name>', NAME_FORMS)
    .option('--source <source>', 'the source of an own id')
    .option('--tenant <tenant>', 'the tenant of an own id')
    .description("show an event's attempts, with a webhook's request or a queue's stack traces")
    .action((id, name, query) => showNamed(session(), id, name, query));
}

const resultOf = ({ error, responseStatus, file }: Attempt) =>
  error?.message ?? responseStatus ?? file;

/** Says on standard error if the log may lack attempts from the time `since` on. */
function noteHoles(session: Session, completeSince: string | null, since = ''): void {
  if (completeSince === null) session.note('The attempt log is switched off.');
  else if (completeSince > since) session.note(`Attempts before ${completeSince} may be missing.`);
}

function listDeliveries(session: Session, id: string, { limit, ...filter }: { limit: number }) {
  let missing = limit;
  return session.list(
    async (page) => {
      const query = { ...filter, ...page, limit: Math.min(page.limit, missing) };
      const path = '/v1/subscriptions/{id}/deliveries';
      const { data, nextCursor, isPartial } = await session.request('GET', path, {
        params: { id },
        query,
      });
      if (isPartial) session.note('Some deliveries could not be read, and may be missing.');
      missing -= data.length;
      return { data, nextCursor: missing > 0 ? nextCursor : null };
    },
    ({ type, attempts, nextAttemptAt, error, ...delivery }) => ({
      id: delivery.id,
      type,
      state: stateText(delivery),
      attempts,
      nextAttemptAt,
      error: error?.message,
    }),
  );
}

function listAttempts(session: Session, id: string | undefined, options: ListOptions) {
  const { limit, last, ...filter } = options;
  const since =
    last === undefined ? undefined : new Date(Math.max(0, Date.now() - last * 1_000)).toISOString();
  let missing = limit;
  return session.list(
    async (page) => {
      const query = { ...filter, ...page, since, limit: Math.min(page.limit, missing) };
      const { data, nextCursor, completeSince } = await (id === undefined
        ? session.request('GET', '/v1/activity/attempts', { query })
        : session.request('GET', '/v1/subscriptions/{id}/attempts', { params: { id }, query }));
      if (page.cursor === undefined) noteHoles(session, completeSince, since);
      missing -= data.length;
      return { data, nextCursor: missing > 0 ? nextCursor : null };
    },
    (attempt) => ({
      at: attempt.at,
      subscription: attempt.subscription,
      type: attempt.type,
      eventId: attempt.eventId,
      messageId: attempt.messageId,
      status: attempt.status,
      result: resultOf(attempt),
    }),
  );
}

interface Named {
  readonly params: { id: string; deliveryId: string };
  readonly query: { source?: string; tenant?: string; topic?: string } & Partial<Place>;
}

async function showOfQueue(session: Session, page: components['schemas']['AttemptPageView']) {
  const texts = page.data.toReversed().map(({ at, status, durationMs: ms, error, debug }) => {
    const text = facts({ at, status, ms, worker: debug?.worker, error: error?.message });
    return debug?.stack ? `${text}\n${printableLines(debug.stack)}` : text;
  });
  await session.show(page, texts.join('\n\n') || 'The log has no attempt of this job.');
}

/** Shows the delivery with this id, or else the newest one with this position or key. */
async function showNamed(session: Session, id: string, name: string, scope: Named['query']) {
  const subscription = await session.request('GET', '/v1/subscriptions/{id}', { params: { id } });
  const isShown = (deliveryId: string, query: Named['query']) =>
    show(session, subscription.kind, { params: { id, deliveryId }, query }).then(
      () => true,
      (error: unknown) => {
        if (codeOf(error) !== 'DELIVERIES.NOT_FOUND' || isMessageId(name)) throw error;
        return false;
      },
    );
  if (await isShown(name, scope)) return;
  const tenant = scope.tenant ?? subscription.tenant ?? undefined;
  for (const topic of subscription.currentTopics ?? [subscription.topic])
    for await (const found of recordsNamed(session, name, { topic, tenant })) {
      const { messageId, partition, offset } = found;
      if (await isShown(messageId, { topic, partition, offset })) return;
    }
  throw noMatch('delivery', name);
}

async function show(session: Session, kind: string, named: Named) {
  const page = await session.request('GET', `${DELIVERY}/attempts`, named);
  if (kind === 'queue') return showOfQueue(session, page);
  const found = await session.request('GET', DELIVERY, named);
  const { id, type, eventId, event, request } = found;
  const attempts = page.data.toReversed().map((attempt) => {
    const { at, status, durationMs, error } = attempt;
    return { at, status, ms: durationMs, result: resultOf(attempt), answer: error?.answer };
  });
  const lines = request
    ? [
        'The request, rebuilt from the current settings:',
        `${request.method} ${request.url}`,
        ...request.headers.map(({ name, value }) => `${name}: ${value}`),
        '',
        request.bodyTruncated ? `${request.body}…` : request.body,
      ]
    : [event === null ? 'The event has expired.' : 'Millrace cannot rebuild the request now.'];
  const text = [
    facts({ id, type, eventId, state: stateText(found) }, attempts),
    '',
    ...lines.map(printable),
  ];
  await session.show(found, text.join('\n'));
}
