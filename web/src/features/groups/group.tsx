import { Link } from '@tanstack/react-router';
import { Fragment, type ReactNode } from 'react';
import type { ResponseOf, Schemas } from '../../api/client';
import { Chip, EventLink, NONE, type Column, type Tone } from '../../components';
import { formatCount, formatSeconds } from '../../lib/format';
import { withLabels } from '../labels/labels';
import { useSession } from '../session/session';
import { HEALTH } from '../subscriptions/health';

/** A consumer group in all of its topics, in one of them, and with both. */
export type Group = Schemas['ConsumerGroupView'];
export type GroupTopic = Schemas['ConsumerGroupTopicView'];
export type GroupDetails = ResponseOf<'GET', '/v1/activity/groups/{group}'>;

type Figures = (Group | GroupTopic) & { muted?: boolean };

/** How often the views of groups refresh. */
export const REFRESH_MS = 3_000;

/** The name and the colour of each state. */
export const GROUP_STATES: Record<Group['state'], { label: string; tone: Tone }> = {
  healthy: { label: 'Healthy', tone: 'good' },
  'falling-behind': { label: 'Falling behind', tone: 'warn' },
  'no-members': { label: 'No members', tone: 'bad' },
  stuck: { label: 'Stuck', tone: 'bad' },
  expiring: { label: 'Expiring', tone: 'bad' },
  inactive: { label: 'Inactive', tone: 'neutral' },
  unknown: { label: 'Not known', tone: 'neutral' },
};

/** Whether a tone asks somebody to look. */
export const isAlarming = (tone: Tone): boolean => tone === 'warn' || tone === 'bad';

/** How a service is doing: its group's alarm comes first, and then the health of its queue. */
export function statusOf({ state, message, queue, muted }: Figures) {
  const own = GROUP_STATES[state];
  const hasAlarm = isAlarming(own.tone) && !muted;
  if (!hasAlarm && queue?.state === null)
    return {
      ...GROUP_STATES.unknown,
      message: 'The module that delivers its queues is not responding.',
    };
  if (!hasAlarm && queue?.state && queue.state !== 'healthy')
    return { ...HEALTH[queue.state], message: withLabels(queue.message ?? '', 'queue') };
  return muted
    ? { label: `${own.label}, muted`, tone: 'neutral' as const, message }
    : { ...own, message };
}

/** That status in a word. Its tooltip has the reason. */
export function GroupChip(figures: Figures) {
  const { label, tone, message } = statusOf(figures);
  return (
    <Chip tone={tone} title={message ?? undefined}>
      {label}
    </Chip>
  );
}

/** A link to a group's page, if the key may open that. */
export function GroupLink({ id, children = id }: { id: string; children?: ReactNode }) {
  if (!useSession().seesGroups) return children;
  return (
    <Link to="/groups/$group" params={{ group: id }}>
      {children}
    </Link>
  );
}

/** Links to the records at which a group has stopped, as a sentence. */
export function StoppedAt({ topic, stoppedAt, limit }: Figures & { limit?: number }) {
  if (topic === null) return null;
  return stoppedAt.slice(0, limit).map(({ partition, offset }, at, all) => (
    <Fragment key={partition}>
      <EventLink position={{ topic, partition, offset }}>
        {at === 0 && 'Stopped at event '}
        {partition}:{offset}
      </EventLink>
      {at < all.length - 1 ? ', ' : '. '}
    </Fragment>
  ));
}

/** A lag, which may lack some partitions. */
export const lagText = ({ lag, isLagComplete }: Figures) =>
  lag === null ? NONE : `${isLagComplete ? '' : 'at least '}${formatCount(lag)}`;

const TRENDS = { growing: 'Growing', steady: 'Steady', shrinking: 'Shrinking' };

/** The columns that groups share with their topics. */
export const FIGURE_COLUMNS: Column<Figures>[] = [
  { header: 'State', sort: 'state', descending: true, cell: (row) => <GroupChip {...row} /> },
  { header: 'Lag', sort: 'lag', numeric: true, cell: lagText },
  {
    header: 'Trend',
    secondary: true,
    cell: ({ lag, lagTrend }) => (lag ? TRENDS[lagTrend] : NONE),
  },
  {
    header: 'Oldest waiting',
    numeric: true,
    cell: ({ lagSeconds }) => (lagSeconds ? formatSeconds(lagSeconds) : NONE),
  },
  {
    header: 'Dead',
    numeric: true,
    cell: ({ deadLetters }) => (deadLetters ? formatCount(deadLetters) : NONE),
  },
];

/** The columns of a list of groups. A reason stands below the name, where nothing cuts it off. */
export const GROUP_COLUMNS: Column<Group>[] = [
  {
    header: 'Group',
    sort: 'id',
    wide: true,
    cell: (group) => {
      const { tone, message } = statusOf(group);
      const isOwn = isAlarming(GROUP_STATES[group.state].tone);
      return (
        <>
          <div className="whole-text">
            <GroupLink id={group.id} />
          </div>
          {isAlarming(tone) && (
            <div className="whole-text muted">
              {isOwn && group.topicCount > 1 && `In ${group.topic}: `}
              {message}
            </div>
          )}
        </>
      );
    },
  },
  ...FIGURE_COLUMNS,
  { header: 'Topics', numeric: true, secondary: true, cell: ({ topicCount }) => topicCount },
  { header: 'Members', numeric: true, cell: ({ members }) => members ?? NONE },
];
