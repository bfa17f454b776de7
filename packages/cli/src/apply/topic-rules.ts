/** The effect of a topic's `requireTenant` and `"cloudEventsHeaders": "ignore"` on a plan. Pure. */
import { topicsOf, type WithTopics } from '../topics-of.js';
import type { Change } from './change.js';
import type { Definitions, Fault, SubscriptionDefinition } from './definitions.js';
import { isPostponed } from './order.js';

/** The difference with which a topic begins or ceases to ignore headers. */
const switchOf = ({ differences = [] }: Change) =>
  differences.find(
    ({ field, from, to }) => field === 'cloudEventsHeaders' && [from, to].includes('ignore'),
  );

/** Whether a topic takes events again before the plan comes to its schedules and sources. */
export const endsIgnoring = (change: Change): boolean =>
  switchOf(change)?.from === 'ignore' && !isPostponed(change);

const faultOf = (section: string, name: string, reason: string): Fault => ({
  path: [section, name],
  message: `${section}.${name}: ${reason}`,
});

const TENANT_ADVICE = {
  subscription: 'Set tenant, or allTenants: true.',
  source: 'Set tenant.',
  schedule: 'The schedules of a file have none.',
};

type User = WithTopics & Pick<SubscriptionDefinition, 'tenant' | 'allTenants' | 'queue'>;

/** A dry run knows only the present topic, so only the plan can compare with the file's. */
function* refusedUsers(file: Definitions, changes: readonly Change[]): Generator<Fault> {
  for (const kind of ['subscription', 'schedule', 'source'] as const)
    for (const [name, body] of Object.entries<User>(file[`${kind}s`] ?? {})) {
      const refusal = (reason: string) => faultOf(`${kind}s`, name, `The topic ${reason}`);
      for (const topic of topicsOf(body))
        if (file.topics?.[topic]?.requireTenant && !body.tenant && !body.allTenants)
          yield refusal(`${topic} requires a tenant. ${TENANT_ADVICE[kind]}`);
      // The topic's own dry run judges the publishers that stay as they are.
      if (!changes.some((each) => each.kind === kind && each.name === name)) continue;
      const { deadLetterTopic, outcomeTopic } = body.queue ?? {};
      for (const topic of kind === 'subscription' ? [deadLetterTopic, outcomeTopic] : [body.topic])
        if (topic && file.topics?.[topic]?.cloudEventsHeaders === 'ignore')
          yield refusal(
            `${topic} ignores CloudEvents headers, so Millrace cannot publish to it. Choose another.`,
          );
    }
}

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
      .map(({ name }) =>
        faultOf(
          'subscriptions',
          name,
          `It would read ${topic} before that has its new cloudEventsHeaders, because a shorter retention and requireTenant come last. Apply those in a later run.`,
        ),
      ),
  );
}

/** The reasons why a file and its changes do not fit the settings of its own topics. */
export const topicFaults = (file: Definitions, changes: readonly Change[]): Fault[] => [
  ...refusedUsers(file, changes),
  ...earlyReaders(changes),
];
