import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { LogRecord } from '#model/log/log-record.js';
import { BRIEFLY_MS, tryToResolve } from './decoding.js';
import type { KnownSubscription } from './known-subscriptions.js';
import type { LaneServices } from './lane-owner.js';
import type { PartitionLanes } from './partition-lanes.js';
import type { Decoder } from './ports.js';
import type { ReadEvent } from './read-event.js';
import type { TopicSubscribers } from './topic-subscribers.js';

interface LiveServices extends LaneServices {
  readonly decoder: Decoder;
  readonly subscribers: TopicSubscribers;
}

/** After the registry has failed to answer, the live reader does not wait for it for this long. */
const IMPATIENT_MS = 10_000;

/**
 * Decodes records for a partition's live reader, once for all subscriptions. That reader also
 * serves the subscriptions that want raw bytes, so it never stops for a missing schema. Instead,
 * each lane that needs the schema switches to catch-up reading, from its own position at that
 * record.
 */
export class LiveDecoding {
  private impatientUntil = -Infinity;

  constructor(
    private readonly services: LiveServices,
    private readonly lanes: PartitionLanes,
  ) {}

  /**
   * Waits briefly for the registry to supply the schemas of these records that are not cached yet.
   * Otherwise every new schema would switch the lanes that decode to catch-up reading.
   */
  async prepare(records: readonly LogRecord[]): Promise<void> {
    const { clock, decoder, subscribers } = this.services;
    if (clock.monotonicMs() < this.impatientUntil || !this.hasLive(subscribers.decoding)) return;
    if (!(await tryToResolve(decoder, records, BRIEFLY_MS)))
      this.impatientUntil = clock.monotonicMs() + IMPATIENT_MS;
  }

  /**
   * Begins to decode a slice (a batch of records) for the live reader. That reader must not stop,
   * so the lanes that want decoded events switch to reading from their own positions at a missing
   * schema, or once the slice has produced more than `maxWaitingBytes` of JSON.
   * @returns a function to call with each event, in order. It passes the decoded event to `offer`.
   */
  slice(
    offer: (decoded: ReadEvent, candidates: readonly KnownSubscription[]) => void,
  ): (read: ReadEvent) => void {
    const { decoder, laneLimits, subscribers } = this.services;
    const { decoding } = subscribers;
    const held = new Set<string | null>();
    let cost = 0;
    return (read) => {
      const tenant = decoding.tenantOf(read);
      const tenants = tenant === null ? [null] : [null, tenant];
      const open = tenants.filter((each) => decoding.has(each) && !held.has(each));
      if (open.length === 0) return;
      const isFull = cost > laneLimits.maxWaitingBytes;
      if (!isFull && decoder.resolveCached([read.record]) < 0) {
        const decoded = read.decodedBy(decoder);
        offer(decoded, decoding.candidates(decoded));
        if (decoded.isRead) cost += decoded.decodedBytes;
        return;
      }
      for (const each of open) {
        held.add(each);
        this.leave(decoding.of(each), isFull ? 'full' : 'registry', read.offset);
      }
    };
  }

  private hasLive(subscribers: Iterable<KnownSubscription>): boolean {
    for (const { state } of subscribers) if (this.lanes.followsLive(state.uid)) return true;
    return false;
  }

  private leave(
    subscribers: Iterable<KnownSubscription>,
    reason: BehindReason,
    offset: number,
  ): void {
    for (const { state } of subscribers) {
      const owned = this.lanes.followsLive(state.uid) ? this.lanes.wake(state.uid) : undefined;
      if (owned?.followsLive !== true) continue;
      owned.lane.goBehind(reason, offset);
      owned.owner.laneChanged(state.uid);
    }
  }
}
