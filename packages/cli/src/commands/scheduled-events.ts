import { Option } from 'commander';

import type { Command } from '../command.js';
import { codeOf, Failure } from '../failure.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import { atOption, inOption, timingOf, type TimeOptions } from '../values.js';

const LIST = '/v1/topics/{topic}/scheduled-events';
const PATH = `${LIST}/{id}` as const;
const STATUSES = ['waiting', 'failed'] as const;
const NONE_WAIT = ['REQUEST.ROUTE_NOT_FOUND', 'CATALOG.TOPIC_NOT_FOUND'];

/** The names of one scheduled event, as a request has them. */
interface Target {
  readonly params: { readonly topic: string; readonly id: string };
  readonly query: { readonly tenant?: string; readonly source?: string };
}

/** Whether scheduled events wait for a topic. An installation without the scheduler has none. */
export const hasWaitingEvents = (session: Session, topic: string): Promise<boolean> =>
  session.request('GET', LIST, { params: { topic }, query: { status: 'waiting', limit: 1 } }).then(
    ({ data }) => data.length > 0,
    (error: unknown) => {
      if (NONE_WAIT.includes(codeOf(error) ?? '')) return false;
      throw error;
    },
  );

/** Adds `millrace scheduled-events`. */
export function addScheduledEvents(program: Command, session: () => Session): void {
  const events = program
    .command('scheduled-events')
    .summary('list, move and cancel events that are published later')
    .description(
      '`millrace publish` with --at or --in schedules an event. You can move or cancel it until its time. An event that cannot be published then stays in the list as failed.',
    )
    .examples(
      'scheduled-events list trials',
      'scheduled-events move trials trial-7 --in 7d',
      'scheduled-events cancel trials trial-7',
    );
  events
    .command('list <topic>')
    .description('list those that are not published yet')
    .addOption(new Option('--status <status>', 'only those with this status').choices(STATUSES))
    .option('--tenant <tenant>', "only this tenant's")
    .action((topic, only) => list(session(), topic, only));
  const add = (name: string, description: string, act: typeof move) =>
    events
      .command(`${name} <topic> <id>`)
      .description(description)
      .option('--tenant <tenant>', "the event's tenant, if it has one")
      .option('--source <uri>', "the event's source, if several use the id")
      .action((topic, id, { tenant, source, ...time }) =>
        act(session(), { params: { topic, id }, query: { tenant, source } }, time),
      );
  add('show', 'show its time, status and content', show);
  add('move', 'give it another time; a failed one is tried again then', move)
    .addOption(atOption())
    .addOption(inOption());
  add('cancel', 'delete it; this fails if it is published already', cancel);
}

const list = (
  session: Session,
  topic: string,
  only: { status?: (typeof STATUSES)[number]; tenant?: string },
) =>
  session.list(
    (page) => session.request('GET', LIST, { params: { topic }, query: { ...page, ...only } }),
    ({ id, publishAt, status, type, key, tenant, error }) => ({
      id,
      publishAt,
      status,
      type,
      key,
      tenant,
      error: error?.message,
    }),
  );

async function show(session: Session, target: Target) {
  const found = await session.request('GET', PATH, target);
  await session.show(found, facts(found));
}

async function move(session: Session, target: Target, time: TimeOptions) {
  const body = timingOf(time);
  if (body === undefined) throw new Failure('usage', 'Give the new time with --at or --in.');
  const moved = await session.request('PATCH', PATH, { ...target, body });
  await session.show(moved, `The event ${moved.id} is scheduled for ${moved.publishAt}.`);
}

async function cancel(session: Session, target: Target) {
  const { id } = target.params;
  await session.request('DELETE', PATH, target);
  await session.show({ cancelled: id }, `The event ${id} is cancelled.`);
}
