import type { CloudEvent } from '#model/events/cloud-event.js';
import { withoutHidden } from '#model/events/transform/hidden-fields.js';
import { SubscriptionIndex } from '../core/subscription-index.js';
import type { KnownSubscription } from './known-subscriptions.js';

/** An event that is parsed at the first access. */
interface Read {
  readonly event: CloudEvent;
  readonly topic: string;
}

/** The subscribers of one tenant. Most tenants have only one, which needs no index. */
type Group = KnownSubscription | SubscriptionIndex<KnownSubscription>;

/** Subscribers that see the same form of an event, indexed by tenant and by their filters. */
class TenantIndex {
  /**
   * The key null holds the subscriptions without a tenant. A subscription's tenant never changes.
   */
  private readonly byTenant = new Map<string | null, Group>();

  get isEmpty(): boolean {
    return this.byTenant.size === 0;
  }

  *[Symbol.iterator](): IterableIterator<KnownSubscription> {
    for (const tenant of this.byTenant.keys()) yield* this.of(tenant);
  }

  has(tenant: string | null): boolean {
    return this.byTenant.has(tenant);
  }

  of(tenant: string | null): Iterable<KnownSubscription> {
    const group = this.byTenant.get(tenant);
    if (group === undefined) return [];
    return group instanceof SubscriptionIndex ? group.items : [group];
  }

  put(subscriber: KnownSubscription): void {
    const { tenant } = subscriber.state;
    const group = this.byTenant.get(tenant) ?? subscriber;
    if (group instanceof SubscriptionIndex) return group.add(subscriber);
    if (tenant !== null && group === subscriber) return void this.byTenant.set(tenant, group);
    const index = new SubscriptionIndex<KnownSubscription>();
    for (const member of [group, subscriber]) index.add(member);
    this.byTenant.set(tenant, index);
  }

  delete(subscriber: KnownSubscription): void {
    const { tenant } = subscriber.state;
    const group = this.byTenant.get(tenant);
    const isIndex = group instanceof SubscriptionIndex;
    if (isIndex) group.delete(subscriber);
    if (isIndex ? group.size === 0 : group === subscriber) this.byTenant.delete(tenant);
  }

  /**
   * Returns the event's tenant, or null if the event has none or no subscriber has a tenant. In the
   * second case the tenant does not matter, and the event need not be parsed.
   */
  tenantOf(read: Read): string | null {
    const hasTenants = this.byTenant.size > (this.byTenant.has(null) ? 1 : 0);
    return (hasTenants ? read.event.tenant : undefined) ?? null;
  }

  /**
   * Returns the subscribers that may want the event. The event is parsed only if a subscriber's
   * tenant or filter requires it.
   */
  candidates(read: Read): readonly KnownSubscription[] {
    const ofAll = this.byTenant.get(null);
    const common = ofAll instanceof SubscriptionIndex ? ofAll.candidates(read) : [];
    const tenant = this.tenantOf(read);
    const own = tenant === null ? undefined : this.byTenant.get(tenant);
    if (own === undefined) return common;
    if (!(own instanceof SubscriptionIndex)) return [...common, own];
    // The index must see the event as the filters do, because hiding fields can move the elements
    // of an array. Any member will do: all hide the same fields.
    const cut = (): CloudEvent => {
      const [member] = own.items;
      return withoutHidden(member!.state, read.event, read.topic);
    };
    return [...common, ...own.candidates(read, cut)];
  }
}

/** The subscriptions of one topic. */
export class TopicSubscribers {
  /** These subscribers get decoded events if decoding is enabled for the topic. */
  readonly decoding = new TenantIndex();
  /** These subscribers always get the raw bytes. */
  readonly raw = new TenantIndex();
  private readonly members = new Map<string, KnownSubscription>();

  get size(): number {
    return this.members.size;
  }

  /** Whether any subscription needs a partition's new events at once. This may visit all of them. */
  awaitsEvents(partition: number): boolean {
    for (const known of this) if (known.awaitsEvents(partition)) return true;
    return false;
  }

  [Symbol.iterator](): IterableIterator<KnownSubscription> {
    return this.members.values();
  }

  get(uid: string): KnownSubscription | undefined {
    return this.members.get(uid);
  }

  has(uid: string): boolean {
    return this.members.has(uid);
  }

  /** Adds a subscriber. Call this again when it changes. */
  put(subscriber: KnownSubscription): void {
    const { uid, raw } = subscriber.state;
    this.members.set(uid, subscriber);
    (raw ? this.decoding : this.raw).delete(subscriber);
    (raw ? this.raw : this.decoding).put(subscriber);
  }

  delete(subscriber: KnownSubscription): void {
    this.members.delete(subscriber.state.uid);
    this.decoding.delete(subscriber);
    this.raw.delete(subscriber);
  }

  /** Returns the subscribers that may want an event, for a topic without decoding. */
  candidates(read: Read): readonly KnownSubscription[] {
    const usual = this.decoding.candidates(read);
    return this.raw.isEmpty ? usual : [...usual, ...this.raw.candidates(read)];
  }
}
