import type { components } from '@millrace/client';
import { Option, type Command } from 'commander';

import type { Session } from '../session.js';
import { examples, facts, printable, printableLines } from '../text.js';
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

const STATUSES = ['delivered', 'failed', 'dead-lettered', 'released'] as const;

/** Adds `millrace deliveries`. */
export function addDeliveries(program: Command, session: () => Session): void {
  const deliveries = program
    .command('deliveries')
    .summary('find out what was sent to whom, and with which result')
    .description('Reads the attempt log. An attempt appears there some seconds after its end.')
    .addHelpText(
      'after',
      examples(
        'deliveries list mail --status failed',
        'deliveries list --tenant acme --event-id order-1042',
        'deliveries show mail 0 41',
      ),
    );
  deliveries
    .command('list [subscription]')
    .description("list the attempts of a subscription or of a tenant's webhooks, newest first")
    .option('--tenant <tenant>', "without a subscription: this tenant's; default: the key's own")
    .addOption(new Option('--status <status>', 'only those with this result').choices(STATUSES))
    .option('--type <type>', 'only events of this type')
    .option('--event-id <id>', 'only events with this id')
    .option('--message-id <id>', 'only the event with this webhook-id')
    .option('--last <duration>', 'how far to look back: 30m, 12h', duration)
    .option('--limit <count>', 'at most so many', atLeast(1), 50)
    .action((id, options, command) => {
      if (id !== undefined && options.tenant !== undefined)
        command.error('error: name a subscription or --tenant, not both');
      return list(session(), id, options);
    });
  deliveries
    .command('show')
    .argument('<subscription>')
    .argument('<partition>', 'as in the list', atLeast(0))
    .argument('<offset>', 'as in the list', atLeast(0))
    .description("show an event's attempts, with a webhook's request or a queue's stack traces")
    .action((id, partition, offset) => show(session(), { id, partition, offset }));
}

const resultOf = ({ error, responseStatus, file }: Attempt) =>
  error?.message ?? responseStatus ?? file;

/** Says on standard error if the log may lack attempts from the time `since` on. */
function noteHoles(session: Session, completeSince: string | null, since = ''): void {
  if (completeSince === null) session.note('The attempt log is switched off.');
  else if (completeSince > since) session.note(`Attempts before ${completeSince} may be missing.`);
}

function list(session: Session, id: string | undefined, options: ListOptions) {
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
    (attempt) => {
      const { at, subscription, type, eventId, partition, offset, status } = attempt;
      return {
        at,
        subscription,
        type,
        eventId,
        partition,
        offset,
        status,
        result: resultOf(attempt),
      };
    },
  );
}

type Place = { id: string; partition: number; offset: number };

async function showOfQueue(session: Session, { id, ...query }: Place) {
  const path = '/v1/subscriptions/{id}/attempts';
  const page = await session.request('GET', path, { params: { id }, query });
  const texts = page.data.toReversed().map(({ at, status, durationMs: ms, error, debug }) => {
    const text = facts({ at, status, ms, worker: debug?.worker, error: error?.message });
    return debug?.stack ? `${text}\n${printableLines(debug.stack)}` : text;
  });
  await session.show(page, texts.join('\n\n') || 'The log has no attempt of this message.');
}

async function show(session: Session, params: Place) {
  const { kind } = await session.request('GET', '/v1/subscriptions/{id}', {
    params: { id: params.id },
  });
  if (kind === 'queue') return showOfQueue(session, params);
  const path = '/v1/subscriptions/{id}/deliveries/{partition}/{offset}';
  const found = await session.request('GET', path, { params });
  const { type, eventId, messageId, expired, request } = found;
  const attempts = found.attempts.map((attempt) => {
    const { at, status, durationMs, error } = attempt;
    return { at, status, ms: durationMs, result: resultOf(attempt), answer: error?.answer };
  });
  const lines = request
    ? [
        'The request, rebuilt from the present settings:',
        `${request.method} ${request.url}`,
        ...request.headers.map(({ name, value }) => `${name}: ${value}`),
        '',
        request.bodyTruncated ? `${request.body}…` : request.body,
      ]
    : [expired ? 'The event has expired.' : 'Millrace cannot rebuild the request now.'];
  const text = [facts({ type, eventId, messageId }, attempts), '', ...lines.map(printable)];
  await session.show(found, text.join('\n'));
}
