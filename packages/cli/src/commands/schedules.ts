import { Option } from 'commander';

import type { Command } from '../command.js';
import { unless } from '../failure.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import { atLeast, jsonValue } from '../values.js';

const PATH = '/v1/schedules/{id}';
const MISSED = ['skip', 'latest', 'all'] as const;
const TENANT = [
  '--tenant <tenant>',
  'the customer that it belongs to; each has its own ids',
] as const;

/** The names of one schedule, as a request has them. */
interface Target {
  readonly params: { readonly id: string };
  readonly query: { readonly tenant?: string };
}

interface CreateOptions {
  readonly topic: string;
  readonly cron?: string;
  readonly everySeconds?: number;
  readonly timezone?: string;
  readonly missed?: (typeof MISSED)[number];
  readonly type?: string;
  readonly key?: string;
  readonly source?: string;
  readonly subject?: string;
  readonly dryRun?: boolean;
}

/** Adds `millrace schedules`. */
export function addSchedules(program: Command, session: () => Session): void {
  const schedules = program
    .command('schedules')
    .summary('publish an event again and again, by cron or at an interval')
    .description(
      'A schedule publishes its event at each time that its cron expression names, or at an interval. Each run has an id of its own.',
    )
    .examples(
      `schedules create sales '{"report":"sales"}' --topic reports --cron '0 9 * * MON-FRI' --timezone Europe/Berlin`,
      'schedules show sales',
    );
  schedules
    .command('list', { isDefault: true })
    .description('list the schedules with their next and last run')
    .option('--topic <topic>', 'only those of this topic')
    .option('--tenant <tenant>', "only this tenant's")
    .action((only) => list(session(), only));
  schedules
    .command('create')
    .description('create a schedule, or replace its definition')
    .argument('<id>')
    .argument('[json]', 'the payload of each event', (text) => jsonValue(text))
    .requiredOption('--topic <topic>', 'the topic that gets the events')
    .option('--cron <expression>', 'minute, hour, day, month and weekday, in quotes')
    .option('--every-seconds <seconds>', 'an interval, instead of --cron', atLeast(1))
    .option('--timezone <name>', 'such as Europe/Berlin (default: UTC)')
    .addOption(
      new Option(
        '--missed <runs>',
        'which runs to publish after a downtime (default: latest)',
      ).choices(MISSED),
    )
    .option('--type <type>', "the events' type (default: the topic's name)")
    .option('--key <key>', 'events with the same key stay in order')
    .option('--source <uri>', 'who publishes them')
    .option('--subject <subject>', 'what they are about')
    .option(...TENANT)
    .option('--dry-run', 'show the next runs, and change nothing')
    .action((id, data, { tenant, ...options }) =>
      create(session(), { params: { id }, query: { tenant } }, data, options),
    );
  const add = (name: string, description: string, act: typeof show) =>
    schedules
      .command(`${name} <id>`)
      .description(description)
      .option(...TENANT)
      .action((id, query) => act(session(), { params: { id }, query }));
  add('show', 'show its definition, its last run and the next five', show);
  add('pause', 'publish nothing until it is resumed', changeStatus('pause'));
  add(
    'resume',
    'continue with the next run; those of the pause are left out',
    changeStatus('resume'),
  );
  add('delete', 'delete it', remove);
}

const list = (session: Session, only: { topic?: string; tenant?: string }) =>
  session.list(
    (page) => session.request('GET', '/v1/schedules', { query: { ...page, ...only } }),
    ({ id, topic, cron, everySeconds, timezone, status, nextRuns, lastRun, tenant }) => ({
      id,
      topic,
      cron: everySeconds ? `every ${everySeconds} s` : cron,
      timezone,
      status,
      nextRun: nextRuns[0],
      lastRun: lastRun?.status,
      tenant,
    }),
  );

async function create(session: Session, target: Target, data: unknown, options: CreateOptions) {
  const { topic, cron, everySeconds, timezone, missed, type, key, source, subject, dryRun } =
    options;
  const event = { type, source, subject, partitionkey: key, data };
  const present = await unless('SCHEDULES.NOT_FOUND', session.request('GET', PATH, target));
  const saved = await session.request('PUT', PATH, {
    ...target,
    query: { ...target.query, dryRun },
    body: { topic, cron, everySeconds, timezone, missed, event },
  });
  const status = `The schedule ${saved.id} on ${topic} ${dryRun ? 'would be' : 'is'} ${saved.status}.`;
  const runs = saved.nextRuns.map((at) => `\n  ${at}`).join('');
  await session.show(saved, runs === '' ? status : `${status} Its next runs, in UTC:${runs}`);
  if (present && !dryRun)
    session.note('It existed already. Settings that you left out have their defaults now.');
}

async function show(session: Session, target: Target) {
  const found = await session.request('GET', PATH, target);
  const { nextRuns, ...fields } = found;
  await session.show(
    found,
    facts(
      fields,
      nextRuns.map((nextRun) => ({ nextRun })),
    ),
  );
}

const changeStatus = (verb: 'pause' | 'resume') => async (session: Session, target: Target) => {
  const saved = await session.request('POST', `${PATH}/${verb}`, { ...target, retry: true });
  await session.show(saved, `The schedule ${saved.id} is ${saved.status}.`);
};

async function remove(session: Session, target: Target) {
  const { id } = target.params;
  await session.request('DELETE', PATH, target);
  await session.show({ deleted: id }, `The schedule ${id} is deleted.`);
}
