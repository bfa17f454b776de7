import type { ResponseOf } from '@millrace/client';
import type { Command } from 'commander';

import type { Session } from '../session.js';
import { examples, printable, table } from '../text.js';
import { atLeast } from '../values.js';

type Line = ResponseOf<'GET', typeof DELIVERIES>['groups'][number];

const DELIVERIES = '/v1/topics/{topic}/events/{partition}/{offset}/deliveries';

/** Adds `millrace groups`. */
export function addGroups(program: Command, session: () => Session): void {
  const groups = program
    .command('groups')
    .summary('show the consumer groups of your services, and which one is stuck')
    .description('Shows the Kafka consumer groups that read registered topics.')
    .addHelpText(
      'after',
      examples(
        'groups',
        'groups list --topic orders',
        'groups event orders 0 168',
        'groups mute reports',
      ),
    );
  groups
    .command('list', { isDefault: true })
    .description('list the groups with their state and lag in each topic, worst first')
    .option('--topic <topic>', 'only the groups of this topic')
    .option('--state <state>', 'such as stuck, no-members, falling-behind or expiring')
    .option('--owner <owner>', "millrace lists Millrace's own groups instead")
    .action((options) => list(session(), options));
  groups
    .command('event')
    .description("say which of a topic's groups have committed past an event")
    .argument('<topic>')
    .argument('<partition>', undefined, atLeast(0))
    .argument('<offset>', undefined, atLeast(0))
    .action((topic, partition, offset) => showLines(session(), { topic, partition, offset }));
  groups
    .command('mute <group>')
    .description('stop the alarms of a group')
    .action((group) => setMute(session(), group, 'mute'));
  groups
    .command('unmute <group>')
    .description('let a group raise alarms again')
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

function list(session: Session, options: object): Promise<void> {
  return session.list(
    async (page) => {
      const query = { ...options, ...page, sort: 'state', order: 'desc' } as const;
      const found = await session.request('GET', '/v1/activity/groups', { query });
      if (!page.cursor)
        for (const each of found.omissions) session.note(`note: ${printable(each)}`);
      return found;
    },
    ({ id, topic, state, muted, members, lag, lagSeconds, lagTrend, stoppedAt }) => ({
      group: id,
      topic,
      state: muted ? `${state} (muted)` : state,
      members,
      lag,
      lagSeconds,
      trend: lagTrend,
      stoppedAt: stoppedAt.map(({ partition, offset }) => `${partition}:${offset}`).join() || null,
    }),
  );
}

async function showLines(
  session: Session,
  params: { topic: string; partition: number; offset: number },
): Promise<void> {
  // A server of 0.3.0 knows no groups.
  const { groups = [] } = await session.request('GET', DELIVERIES, { params, query: { limit: 1 } });
  const rows = groups.map((line) => ({ group: line.id, position: groupLineText(line) }));
  await session.show(groups, rows.length === 0 ? 'There are none.' : table(rows));
}

async function setMute(session: Session, group: string, verb: 'mute' | 'unmute'): Promise<void> {
  await session.request('POST', `/v1/activity/groups/{group}/${verb}`, { params: { group } });
  const muted = verb === 'mute';
  await session.show({ group, muted }, printable(`The group ${group} is ${verb}d.`));
}
