/** The effect of a topic's `requireTenant` on a plan. Pure. */
import { topicsOf, type WithTopics } from '../topics-of.js';
import { type Definitions, type Fault } from './definitions.js';

const ADVICE = {
  subscriptions: 'Set tenant, or allTenants: true.',
  sources: 'Set tenant.',
  schedules: 'The schedules of a file have none.',
};

/** A dry run knows only the present topic, so only the plan can compare with the file's. */
export const missingTenants = (file: Definitions): Fault[] =>
  (['subscriptions', 'schedules', 'sources'] as const).flatMap((section) =>
    Object.entries<WithTopics & { tenant?: string | null; allTenants?: boolean | null }>(
      file[section] ?? {},
    )
      .filter(([, { tenant, allTenants }]) => !tenant && !allTenants)
      .flatMap(([name, body]) => topicsOf(body).map((topic) => ({ name, topic })))
      .filter(({ topic }) => file.topics?.[topic]?.requireTenant)
      .map(({ name, topic }) => ({
        path: [section, name],
        message: `${section}.${name}: The topic ${topic} requires a tenant. ${ADVICE[section]}`,
      })),
  );
