/** The effect of a topic's `"cloudEventsHeaders": "ignore"` on a plan. Pure. */
import { topicsOf } from '../topics-of.js';
import type { Change } from './change.js';
import type { Definitions, Fault } from './definitions.js';
import { isPostponed } from './order.js';

/** The difference with which a topic begins or ceases to ignore headers. */
const switchOf = ({ differences = [] }: Change) =>
  differences.find(
    ({ field, from, to }) => field === 'cloudEventsHeaders' && [from, to].includes('ignore'),
  );

/** Whether a topic takes events again before the plan comes to its schedules and sources. */
export const endsIgnoring = (change: Change): boolean =>
  switchOf(change)?.from === 'ignore' && !isPostponed(change);

const targetsOf = (change: Change): readonly (string | null | undefined)[] => {
  if (change.kind === 'schedule' || change.kind === 'source') return [change.body?.topic];
  const queue = change.kind === 'subscription' ? change.body?.queue : undefined;
  return [queue?.deadLetterTopic, queue?.outcomeTopic];
};

/** A dry run knows only the present topic, so only the plan can compare with the file's. */
const refusedPublishers = (file: Definitions, changes: readonly Change[]): Fault[] =>
  changes.flatMap((change) =>
    targetsOf(change)
      .filter((topic) => topic && file.topics?.[topic]?.cloudEventsHeaders === 'ignore')
      .map((topic) => ({
        path: [`${change.kind}s`, change.name],
        message: `${change.kind}s.${change.name}: The topic ${topic} ignores CloudEvents headers, so Millrace cannot publish to it. Choose another.`,
      })),
  );

function startsToRead(change: Change, topic: string): boolean {
  if (change.kind !== 'subscription' || !topicsOf(change.body ?? {}).includes(topic)) return false;
  const { action, differences = [] } = change;
  return action === 'create' || differences.some(({ field }) => field === 'topics');
}

/** A subscription that comes before its topic's change would read the events in the old way. */
function earlyReaders(changes: readonly Change[]): Fault[] {
  const late = changes.filter((each) => switchOf(each) && isPostponed(each));
  return late.flatMap(({ name: topic }) =>
    changes
      .filter((each) => startsToRead(each, topic))
      .map(({ name }) => ({
        path: ['subscriptions', name],
        message: `subscriptions.${name}: It would read ${topic} before that has its new cloudEventsHeaders, because a shorter retention and requireTenant come last. Apply those in a later run.`,
      })),
  );
}

/** The reasons why the changes do not fit the `cloudEventsHeaders` of the file's topics. */
export const headerFaults = (file: Definitions, changes: readonly Change[]): Fault[] => [
  ...refusedPublishers(file, changes),
  ...earlyReaders(changes),
];
