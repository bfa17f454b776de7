import type { Schemas } from '../../api/client';

/** The key that is signed in, and its rights. */
export type Session = Schemas['SessionView'];
/** A right of a key. */
export type Scope = Session['scopes'][number];

const INSPECTING = ['inspect', 'browse', 'operate'] as const;

/** The console's features, and the scopes that allow each. One of them is enough, and so is `admin`. */
const ABILITIES = {
  /** See definitions, states and figures. */
  inspect: ['manage', ...INSPECTING],
  /** List and look up events, perhaps without their payloads. */
  findEvents: ['consume', ...INSPECTING],
  /** See and search the payloads in a topic. */
  browse: ['consume', 'browse'],
  /** See dead letters' payloads, webhooks' requests, error texts and slices' results. */
  readOutcomes: ['manage', 'browse'],
  /** Retry, resend, pause and resume, and cancel all but a queue's job. */
  operate: ['manage', 'operate'],
  cancelJobs: ['consume', 'operate'],
  purge: ['consume'],
  publish: ['publish'],
  /** Define, test, replay and delete, and see secrets and the audit log. */
  manage: ['manage'],
  admin: ['admin'],
} as const satisfies Record<string, readonly Scope[]>;

/** Something that only some keys may see or do. */
export type Ability = keyof typeof ABILITIES;

/** The scopes to ask for: "manage or inspect". Further ones only include the second. */
export const scopesFor = (ability: Ability): string => ABILITIES[ability].slice(0, 2).join(' or ');

/** The abilities that a session's scopes and limits give it. */
export function abilitiesOf({ scopes, tenant, topics, subscriptions }: Session) {
  const can = (ability: Ability) =>
    scopes.includes('admin') || ABILITIES[ability].some((scope) => scopes.includes(scope));
  return {
    can,
    readsTopic: (name: string) => topics?.includes(name) ?? true,
    /** A consumer group, like the map, covers all tenants and is none of a key's subscriptions. */
    seesGroups: can('inspect') && tenant === null && !subscriptions,
    /** A tenant spans all topics, so it is open only to itself and to a key without limits. */
    readsTenants: can('inspect') && (tenant !== null || (!topics && !subscriptions)),
  };
}

/** The result of `abilitiesOf`. */
export type Abilities = ReturnType<typeof abilitiesOf>;
