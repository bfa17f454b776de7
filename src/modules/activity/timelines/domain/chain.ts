import { maxBy } from '#lib/collections/max-by.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { Reminder } from '#model/publishing/reminder.js';

/** One copy of an event: a record in the log, or a row of the scheduler. It has no payload. */
export interface Entry {
  readonly messageId: string;
  readonly causationId: string | null;
  readonly tenant: string | null;
  /** A hash of its topic and type. Siblings that share it can be folded. */
  readonly likeness: number;
  /** When it was stored, or is due, in Unix milliseconds. */
  readonly at: number;
  readonly position?: EventPosition;
  readonly reminder?: Reminder;
}

const weightOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { reminder }) => sum + (reminder ? 2.5 : 1), 0);

/** The events that claim a correlation id, and how far the search for them has come. */
export class Chain {
  correlationId: string;
  /** By topic id and partition: the first offset that is not searched yet. */
  readonly searched = new Map<string, { offset: number; leaderEpoch: number }>();
  /** The topics with records that nobody can read. */
  readonly damagedTopics = new Set<string>();
  /** The tenants of which entries were left out. */
  readonly cut = new Set<string | null>();
  /** The memory that its entries take with their survey, in kB. */
  weight = 0;
  /** It grows with each change that can affect the tree. */
  version = 0;
  private readonly byTenant = new Map<string | null, Entry[]>();
  private isResolved = false;

  /**
   * @param askedId a correlation id, or the message id of any event in the chain
   * @param tenant undefined: the events decide whose chain it is; empty: no tenant's
   * @param capacity its highest weight
   */
  constructor(
    readonly askedId: string,
    public tenant: string | undefined,
    private readonly capacity: number,
  ) {
    this.correlationId = askedId;
  }

  get entries(): Entry[] {
    return [...this.byTenant.values()].flat();
  }

  /** Takes an event that belongs here. The asked event can change the id, which restarts the search. */
  offer(entry: Entry, correlationId: string): void {
    this.version += 1;
    if (
      entry.messageId === this.askedId &&
      !this.isResolved &&
      entry.reminder?.status !== 'published'
    ) {
      this.isResolved = true;
      this.tenant ??= entry.tenant ?? undefined;
      if (correlationId !== this.correlationId) {
        this.correlationId = correlationId;
        for (const each of [this.searched, this.cut, this.byTenant]) each.clear();
        this.weight = 0;
        return;
      }
    }
    if (correlationId !== this.correlationId || this.cut.has(entry.tenant)) return;
    this.byTenant.getOrInsert(entry.tenant, []).push(entry);
    this.weight += weightOf([entry]);
    while (this.weight > this.capacity) this.cutLargest();
  }

  /** A partition's entry in `searched`. A new leader may have cut the log, so it begins again. */
  markOf(topicId: string, partition: number, leaderEpoch: number): { offset: number } {
    const key = `${topicId} ${partition}`;
    const known = this.searched.get(key);
    if (known?.leaderEpoch === leaderEpoch) return known;
    if (known)
      this.remove(({ position: at }) => at?.topicId === topicId && at.partition === partition);
    return this.searched.set(key, { offset: 0, leaderEpoch }).get(key)!;
  }

  remove(isGone: (entry: Entry) => boolean): void {
    for (const [tenant, own] of this.byTenant) {
      const kept = own.filter((entry) => !isGone(entry));
      this.byTenant.set(tenant, kept);
      this.weight -= weightOf(own) - weightOf(kept);
      this.version += own.length - kept.length;
    }
  }

  /** A tenant that floods a correlation id loses its own entries. */
  private cutLargest(): void {
    const [tenant, own] = maxBy([...this.byTenant], ([, each]) => weightOf(each));
    this.weight -= weightOf(own.splice(Math.floor(own.length * 0.9)));
    this.cut.add(tenant);
  }
}
