import { hash } from 'node:crypto';

import { IdempotencyKeyReused } from '#kits/publishing/idempotency-key.js';
import type { MillraceError } from '#lib/errors/millrace-error.js';
import type { CloudEvent } from '#model/events/cloud-event.js';

/** A caller's own name for an event. The event is stored once for this name, its topic and tenant. */
export interface Deduplication {
  readonly key: string;
  /** For how long a repeat is dropped, from the first publication. */
  readonly windowSeconds: number;
  /** 16 bytes in hex. If set, a repeat with another fingerprint is refused. */
  readonly fingerprint?: string;
  /**
   * The key names only an event that was stored with it. So the caller can tell its own repeat from
   * another publisher's event with the same source and id, also after a crash.
   */
  readonly exclusive?: true;
}

/** One name of an event: its source and id, or a caller's key. */
export interface Identity extends Deduplication {
  /** 16 bytes in hex, unique among all topics and tenants. */
  readonly key: string;
  /** Set if the name does not contain the id, so that a repeat may have another one. */
  readonly eventId?: string;
}

/** Where an event is stored. */
export interface StoredPosition {
  readonly partition: number;
  readonly offset: number;
  /** The record has this leader epoch, or a later one. */
  readonly leaderEpoch: number;
}

/** An event that an earlier publication has stored. */
export interface Original extends StoredPosition {
  /** Undefined: the id of its repeat. */
  readonly eventId?: string | undefined;
  readonly fingerprint?: string | undefined;
}

/** The stored event for an event of a request: an earlier one, or the one at this index. */
export type Representative = Original | number;

/** Which events of a request to store, and which identities to reserve for that. */
export interface Plan {
  /** For each event. An event that represents itself is stored. An error is its outcome. */
  readonly representatives: readonly (Representative | MillraceError)[];
  /** The identities that no earlier event has, each with the index of the event that it names. */
  readonly reservations: readonly { readonly identity: Identity; readonly index: number }[];
  /** The indexes of the events with an exclusive key that repeat only a source and id. */
  readonly foreign: ReadonlySet<number>;
}

const DIGEST_CHARACTERS = 32;
/** Bounds a reservation's size. A longer id was not generated, so the repeat brings it again. */
const MAX_KEPT_ID_LENGTH = 128;

/** The first 16 bytes of SHA-256, in hex. */
const digestOf = (data: string): string => hash('sha256', data, 'hex').slice(0, DIGEST_CHARACTERS);

/**
 * The names of an event. The caller's key comes first, because it knows the original's id.
 * @param topicId of one incarnation of the topic
 * @param topicSeconds the topic's `deduplicationSeconds`; 0: source and id are no identity
 */
export function identitiesOf(
  topicId: string,
  topicSeconds: number,
  { tenant = '', source, id }: CloudEvent,
  own: Deduplication | undefined,
): readonly Identity[] {
  const scope = `${topicId}:${tenant.length}:${tenant}`;
  const identities: Identity[] = [];
  if (own !== undefined) {
    // Keys with a fingerprint come from outside. They must not be able to name a module's event.
    const kind = own.fingerprint === undefined ? 'key' : 'request';
    const eventId = id.length <= MAX_KEPT_ID_LENGTH ? id : undefined;
    const { windowSeconds, fingerprint, exclusive } = own;
    const key = digestOf(`${scope}${kind}:${own.key}`);
    identities.push({ key, windowSeconds, fingerprint, exclusive, eventId });
  }
  if (topicSeconds > 0) {
    const key = digestOf(`${scope}id:${source.length}:${source}${id}`);
    identities.push({ key, windowSeconds: topicSeconds });
  }
  return identities;
}

/**
 * Decides the events in their order. An event repeats the original, or the earlier event of the
 * request, that has one of its identities. Its identities before that one then name the same event.
 * @param identities of each event
 * @param originals by the key of an identity
 * @param heldBack the errors of the events that must not be stored now, by index
 */
export function planOf(
  identities: readonly (readonly Identity[])[],
  originals: ReadonlyMap<string, Original>,
  heldBack: readonly (MillraceError | undefined)[] = [],
): Plan {
  const known = new Map<string, { representative: Representative; fingerprint?: string }>();
  for (const [key, original] of originals)
    known.set(key, { representative: original, fingerprint: original.fingerprint });
  const reservations: Plan['reservations'][number][] = [];
  const foreign = new Set<number>();
  const representatives = identities.map((names, own) => {
    if (heldBack[own] !== undefined) return heldBack[own];
    const match = names.find(({ key }) => known.has(key));
    const earlier = match && known.get(match.key);
    if (match && match.fingerprint !== earlier?.fingerprint) return new IdempotencyKeyReused();
    const representative = earlier?.representative ?? own;
    const index = typeof representative === 'number' ? representative : own;
    for (const identity of names) {
      if (identity === match) break;
      if (identity.exclusive && match !== undefined) {
        foreign.add(own);
        break;
      }
      const { key, eventId, fingerprint } = identity;
      const named = typeof representative === 'number' ? index : { ...representative, eventId };
      known.set(key, { representative: named, fingerprint });
      reservations.push({ identity, index });
    }
    return representative;
  });
  return { representatives, reservations, foreign };
}
