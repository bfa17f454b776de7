import type { Limit, Target } from '../../support/access-table.js';

/** `own` and `beside` are in an open topic, `away` in a closed one. Only `own` has the tenant. */
export const places = ['own', 'beside', 'away'] as const;
type Place = (typeof places)[number];
/** `nowhere`: only its topic exists. */
export type Targets = Readonly<Record<Place | 'nowhere', Target>>;

/** The places that a limited key can reach, for each kind of entry point. */
interface Reach {
  readonly to: string;
  readonly limits: (targets: Targets) => Readonly<Record<string, unknown>>;
  readonly opens: Readonly<
    Record<Exclude<Limit, 'none' | 'list' | 'installation'>, readonly Place[]>
  >;
}

/** All except `beside`. */
const listed = ({ own, away, nowhere }: Targets): readonly string[] =>
  [own, away, nowhere].flatMap(({ queue, stream, webhook }) => [queue, stream, webhook]);

export const reaches: readonly Reach[] = [
  {
    to: 'subscriptions',
    limits: (targets) => ({ subscriptions: listed(targets), publishTopics: [] }),
    opens: {
      publish: places,
      topic: [],
      catalog: [],
      create: [],
      job: [],
      subscription: ['own', 'away'],
    },
  },
  {
    to: 'subscriptions and no topic',
    limits: (targets) => ({ subscriptions: listed(targets), topics: [] }),
    opens: {
      publish: [],
      topic: [],
      catalog: [],
      create: [],
      job: [],
      subscription: ['own', 'away'],
    },
  },
  {
    to: 'subscriptions and a topic',
    limits: (targets) => ({ subscriptions: listed(targets), topics: [targets.own.topic] }),
    opens: {
      publish: ['own', 'beside'],
      topic: ['own', 'beside'],
      catalog: ['own', 'beside'],
      create: ['own'],
      job: ['own', 'beside'],
      subscription: ['own'],
    },
  },
  {
    to: 'a topic',
    limits: ({ own }) => ({ topics: [own.topic] }),
    opens: {
      publish: ['own', 'beside'],
      topic: ['own', 'beside'],
      catalog: ['own', 'beside'],
      create: ['own', 'beside'],
      job: ['own', 'beside'],
      subscription: ['own', 'beside'],
    },
  },
  {
    to: 'a tenant',
    limits: () => ({ tenant: 'acme' }),
    opens: {
      publish: ['own', 'beside'],
      topic: ['own', 'beside'],
      catalog: [],
      create: ['own', 'beside'],
      job: ['own'],
      subscription: ['own'],
    },
  },
];
