import type { ResponseOf } from '@millrace/client';

import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { facts, printable, table } from '../text.js';
import { atLeast } from '../values.js';

type Line = ResponseOf<'GET', typeof DELIVERIES>['groups'][number];
type Figures = ResponseOf<'GET', typeof GROUP>['topics'][number];
type Group = ResponseOf<'GET', '/v1/activity/groups'>['data'][number];

const GROUP = '/v1/activity/groups/{group}';
const DELIVERIES = '/v1/topics/{topic}/events/{partition}/{offset}/deliveries';

/** Adds `millrace groups`. */
export function addGroups(program: Command, session: () => Session): void {
  const groups = program
    .command('groups')
    .summary('show the consumer groups of your services, and which one is stuck')
    .description(
      'Shows the Kafka consumer groups of registered topics. An admin key sees all groups.',
    )
    .examples(
      'groups',
      'groups list --topic orders',
      'groups show billing',
      'groups event orders 0 168',
      "groups mute 'preview-*'",
    );
  groups
    .command('list', { isDefault: true })
    .description('list the groups with their state and lag, worst first')
    .option('--topic <topic>', 'only the groups of this topic')
    .option('--state <state>', "the group's own state, such as stuck, no-members or expiring")
    .option('--owner <owner>', "millrace lists Millrace's own groups instead")
    .action((options) => list(session(), options));
  groups
    .command('show <group>')
    .description("show a group's topics; an admin key also gets its members and partitions")
    .action((group) => show(session(), group));
  groups
    .command('event')
    .description("say which of a topic's groups have committed past an event")
    .argument('<topic>')
    .argument('<partition>', undefined, atLeast(0))
    .argument('<offset>', undefined, atLeast(0))
    .action((topic, partition, offset) => showLines(session(), { topic, partition, offset }));
  groups
    .command('mute <group>')
    .description('stop the alarms of a group, or of all that match a pattern with *')
    .action((group) => setMute(session(), group, 'mute'));
  groups
    .command('unmute <group>')
    .description('let a group, or those of a muted pattern, raise alarms again')
    .action((group) => setMute(session(), group, 'unmute'));
}

/** How far a group is with an event, in words. */
export function groupLineText({ state, stoppedAtOffset }: Line): string {
  if (stoppedAtOffset !== undefined) return `is stopped before it, at offset ${stoppedAtOffset}`;
  return {
    passed: 'has committed past it',
    'not-reached': 'has not committed it yet',
    stopped: 'is stopped at it; the culprit can be a later event of the same batch',
    unknown: 'has no commit that tells',
  }[state];
}

/** How a service is doing, as in the console: its group's alarm, or else the health of its queue. */
function statusOf(figures: Pick<Group, 'state' | 'message' | 'queue'> & { muted?: boolean }) {
  const { state, message, queue, muted } = figures;
  const hasAlarm = !muted && !['healthy', 'inactive', 'unknown'].includes(state);
  if (hasAlarm || queue === null || queue.state === 'healthy') return { state, message };
  return { state: queue.state ?? 'unknown', message: queue.message };
}

/** The columns that a group shares with each of its topics. */
function figuresOf(figures: Figures | Group) {
  const { state } = statusOf(figures);
  const { queue, members, lag, isLagComplete, lagSeconds, lagTrend, stoppedAt } = figures;
  return {
    state: 'muted' in figures && figures.muted ? `${state} (muted)` : state,
    members,
    lag: isLagComplete || lag === null ? lag : `at least ${lag}`,
    lagSeconds,
    trend: lagTrend,
    stoppedAt: stoppedAt.map(({ partition, offset }) => `${partition}:${offset}`).join() || null,
    queue: queue && (queue.state ?? 'unknown'),
    dead: figures.deadLetters,
  };
}

function list(session: Session, options: object): Promise<void> {
  return session.list(
    async (page) => {
      const query = { ...options, ...page, sort: 'state', order: 'desc' } as const;
      const found = await session.request('GET', '/v1/activity/groups', { query });
      const notes = [
        ...found.omissions,
        ...found.mutedPatterns.map((pattern) => `The pattern ${pattern} is muted.`),
      ];
      if (!page.cursor) for (const each of notes) session.note(`note: ${printable(each)}`);
      return found;
    },
    (group) => ({
      group: group.id,
      topic: group.topicCount > 1 ? `${group.topic} +${group.topicCount - 1}` : group.topic,
      ...figuresOf(group),
    }),
  );
}

async function show(session: Session, group: string): Promise<void> {
  const params = { group };
  const found = await session.request('GET', GROUP, { params });
  for (const each of found.omissions) session.note(`note: ${printable(each)}`);
  const { id, muted, kafka } = found;
  const inKafka = { type: kafka?.type, kafkaState: kafka?.state };
  const summary = { group: id, ...statusOf(found), muted, ...inKafka };
  const topics = found.topics.map((each) => ({
    topic: each.topic,
    ...figuresOf(each),
    fromQueue: each.partitions.fromQueue.join() || null,
    fromKafka: each.partitions.fromKafka.join() || null,
  }));
  const members = kafka?.members?.length ? `\n\n${table(kafka.members)}` : '';
  await session.show(found, `${facts(summary, topics)}${members}\n`);
  if (kafka === null || topics.length === 0) return;
  await session.list(
    (query) => session.request('GET', `${GROUP}/partitions`, { params, query }),
    ({ topic, partition, committedOffset, endOffset, lag, members: readers }) => ({
      topic,
      partition,
      [kafka.type === 'share' ? 'startOffset' : 'committedOffset']: committedOffset,
      endOffset,
      lag,
      members: readers.join() || null,
    }),
  );
}

async function showLines(
  session: Session,
  params: { topic: string; partition: number; offset: number },
): Promise<void> {
  const { groups } = await session.request('GET', DELIVERIES, { params, query: { limit: 1 } });
  const rows = groups.map((line) => ({ group: line.id, position: groupLineText(line) }));
  await session.show(groups, rows.length === 0 ? 'There are none.' : table(rows));
}

async function setMute(session: Session, group: string, verb: 'mute' | 'unmute'): Promise<void> {
  await session.request('POST', `/v1/activity/groups/{group}/${verb}`, { params: { group } });
  const muted = verb === 'mute';
  await session.show(
    { group, muted },
    printable(`The ${group.includes('*') ? 'pattern' : 'group'} ${group} is ${verb}d.`),
  );
}
