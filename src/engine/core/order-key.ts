/**
 * An order key identifies the events that are delivered one after the other: those of one tenant
 * with the same record key. In memory, it is a latin1 string with one character for each byte.
 * Pure.
 */
import type { Priority } from '#model/events/priority.js';

/**
 * Begins an order key that has a tenant. UTF-8 text never contains this byte, so no published key
 * can collide with such an order key.
 */
const MARK = '\xff';
/** Ends the tenant in an order key. A tenant's name cannot contain this control character. */
const END = '\0';

/**
 * The order key of a record, or null if the record has no key. Without a tenant, it is just the
 * record's key.
 */
export function orderKeyOf(key: Buffer | null, tenant: string | undefined): string | null {
  if (key === null) return null;
  const text = key.toString('latin1');
  return tenant === undefined ? text : MARK + Buffer.from(tenant).toString('latin1') + END + text;
}

/** Follows the type in the order key of a unique job. */
export const UNIQUE = `${END}unique${MARK}`;

const JOINS = `${MARK}join${UNIQUE}`;

/**
 * The order key of a unique job, which waits only for the jobs of its own type.
 * @param joins whether it has `onDuplicate: 'join'`. As part of the key, this survives in its row.
 */
export const uniqueOrderKey = (orderKey: string, type: string, joins = false): string =>
  orderKey + END + Buffer.from(type).toString('latin1') + (joins ? JOINS : UNIQUE);

/** Whether this is the order key of unique jobs that join an unfinished duplicate. */
export const isJoining = (orderKey: string | null): boolean =>
  orderKey !== null && orderKey.endsWith(JOINS);

/**
 * Whether this is the order key of a unique job, which is merged with its waiting duplicates. See
 * `uniqueOrderKey`.
 */
export const isUnique = (orderKey: string | null): boolean =>
  orderKey !== null && orderKey.endsWith(UNIQUE);

/**
 * A pseudo key that stands for the whole partition. A collision with a real key is harmless: that
 * record would only wait for more events than necessary.
 */
const PARTITION = `${END}partition${MARK}`;

/**
 * The order key for a tenant's events that keep the order of their whole partition. It needs no
 * partition number, because a lane has only one partition.
 */
export const partitionOrderKey = (tenant: string | undefined): string =>
  orderKeyOf(Buffer.from(PARTITION, 'latin1'), tenant)!;

/**
 * Whether an order key stands for a whole partition instead of one record key. See
 * `partitionOrderKey`.
 */
export const isPartition = (orderKey: string): boolean => orderKey.endsWith(PARTITION);

/** An order key as a row stores it. */
export const storedOrderKey = (orderKey: string | null): Buffer | null =>
  orderKey === null ? null : Buffer.from(orderKey, 'latin1');

/** The tenant in an order key, or undefined if it has none. */
export function tenantOf(orderKey: string | null): string | undefined {
  const end = orderKey?.startsWith(MARK) ? orderKey.indexOf(END) : 0;
  return end > 1 ? Buffer.from(orderKey!.slice(1, end), 'latin1').toString() : undefined;
}

/**
 * Extracts the Kafka record's own key from an order key, as latin1, so that it can be shown to
 * users.
 */
export function keyOf(orderKey: string): string {
  const key = orderKey.startsWith(MARK) ? orderKey.slice(orderKey.indexOf(END) + 1) : orderKey;
  return isUnique(key) ? key.slice(0, key.indexOf(END)) : key;
}

/** FNV-1a with 32 bits. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1)
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

/**
 * Maps an order key to one of two billion hashes, which are all negative. `deferred` rows store this
 * hash, so after a change to this function the engine must still find the old values.
 */
export const keyHashOf = (orderKey: string): number => hashOf(orderKey) | (1 << 31);

/** Whether a lane's events wait for each other, and how they get their order keys. */
export interface LaneOrderRule {
  readonly isOn: boolean;
  /** See `keyRuleOf`. */
  readonly keyRule: string;
}

/** The order of a subscription with the default settings. */
export const UNORDERED: LaneOrderRule = { isOn: false, keyRule: 'key' };

/** An event with the tenant, the key and the priority that decide its overflow range. */
export interface GroupedEvent {
  readonly offset: number;
  readonly tenant?: string | undefined;
  readonly recordKey: string | null;
  readonly priority?: Priority | undefined;
}
