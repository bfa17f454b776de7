import type { EventFault } from '#kits/publishing/domain/check-schema.js';
import type { CloudEvent } from '#model/events/cloud-event.js';

/** Publishers choose types, tenants and member names, so everything about faults has a limit. */
export const faultLimits = { unsavedGroups: 5_000, groupsPerTopic: 1_000, days: 7 } as const;

/** Exceeds the 256 code points of a key's tenant, so a shortened tenant matches no key. */
const TENANT_LENGTH = 514;
const TYPE_LENGTH = 256;
const DETAIL_LENGTH = 600;

/** The events of one topic, tenant and type that failed their check for one reason. */
export interface FaultGroup {
  readonly topicUid: string;
  readonly tenant: string | null;
  readonly type: string;
  /** `rejected`: they were not stored, and so have no partition or offset. */
  readonly reason: EventFault['reason'] | 'rejected';
  readonly count: number;
  readonly firstAt: Date;
  readonly lastAt: Date;
  /** Detail, partition and offset are those of the last event. */
  readonly detail: string;
  readonly partition: number;
  readonly offset: number;
}

/** The group of a single event. */
export const groupOf = (
  topicUid: string,
  { tenant, type }: CloudEvent,
  { reason, detail }: Pick<FaultGroup, 'reason' | 'detail'>,
  { partition, offset }: Pick<FaultGroup, 'partition' | 'offset'>,
  at: Date,
): FaultGroup => {
  const times = { count: 1, firstAt: at, lastAt: at };
  return { topicUid, tenant: tenant ?? null, type, reason, detail, partition, offset, ...times };
};

/** Returns a copy, because a slice keeps the whole text in memory. Postgres cannot store NUL. */
const shortened = (text: string, length: number): string =>
  Buffer.from(text.slice(0, length).replaceAll('\0', '\uFFFD')).toString();

const joined = (one: FaultGroup, other: FaultGroup): FaultGroup => ({
  ...(one.lastAt > other.lastAt ? one : other),
  firstAt: one.firstAt < other.firstAt ? one.firstAt : other.firstAt,
  count: one.count + other.count,
});

/** Adds up faults in bounded memory until they are saved. */
export class FaultTally {
  private readonly groups = new Map<string, FaultGroup>();

  get isEmpty(): boolean {
    return this.groups.size === 0;
  }

  /** Adds faults to their group. A full tally starts no new group. */
  add(faults: FaultGroup): void {
    const tenant = faults.tenant && shortened(faults.tenant, TENANT_LENGTH);
    const type = shortened(faults.type, TYPE_LENGTH);
    const group = { ...faults, tenant, type, detail: shortened(faults.detail, DETAIL_LENGTH) };
    const key = JSON.stringify([group.topicUid, tenant, type, group.reason]);
    const known = this.groups.get(key);
    if (known !== undefined) this.groups.set(key, joined(known, group));
    else if (this.groups.size < faultLimits.unsavedGroups) this.groups.set(key, group);
  }

  /** Removes and returns all groups. */
  take(): readonly FaultGroup[] {
    const groups = [...this.groups.values()];
    this.groups.clear();
    return groups;
  }
}
