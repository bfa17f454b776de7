import type { Priority } from '#model/events/priority.js';
import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import type { PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneChanges } from '../lane/lane-journal.js';
import type { LaneOptions, Offer } from '../lane/lane-options.js';
import type { LaneParts } from '../lane/lane-parts.js';
import { MOST_WINDOWS } from '../lane/lane-reading.js';
import type { LaneRule } from '../lane/lane-rules.js';
import type { Scope } from '../limits/limit-group.js';
import { isPartition, tenantOf, type GroupedEvent } from '../order-key.js';
import { FedDeliveries } from './fed-deliveries.js';
import { GroupSizes } from './group-sizes.js';
import {
  overflowBefore,
  groupId,
  groupNameOf,
  levelOf,
  rangeOf,
  spans,
  type OverflowGroup,
  type OverflowRange,
  type StoredOverflow,
} from './overflow-range.js';
import { UrgentDuplicates } from './urgent-duplicates.js';

/** The lane's row lists all overflow ranges, so their number is limited. */
const MOST_RANGES = 1_000;
/**
 * A window is the number of deliveries that one tenant or key may have in the lane. The lane's
 * capacity is this many full windows.
 */
const SHARED_WINDOWS = 16;
/**
 * A window is at most this fraction of the lane's free capacity. With `perTenant`, a key's window
 * is this fraction of a tenant's.
 */
const SHARE = 1 / 8;
/** A window never shrinks below this fraction of its full size. */
const LEAST = 1 / 32;
/** With priorities, a tenant's windows are this many times larger, because no limit slows its workers. */
const LARGER = 2;
/**
 * With priorities, two kinds of windows may take this fraction of the free capacity: that of unique
 * jobs, because only those in the lane go by priority, and those that limited keys could fill.
 */
const WIDE_SHARE = 1 / 4;

/**
 * The number of pinned rows, in multiples of `lookAhead`, at which a lane stops reading and
 * feeding. Pinned rows are pending records that do not count against `maxPending` (see
 * `LaneRows.pin`).
 */
const MOST_PINNED = { reading: 2, feeding: 3 };

function recount(range: OverflowRange, { priority = 'normal' }: GroupedEvent, by: 1 | -1): void {
  range.count += by;
  if (range.level !== 'unique') return;
  // A new object, because a checkpoint may hold a shallow copy of the range.
  range.priorities = { ...range.priorities, [priority]: (range.priorities?.[priority] ?? 0) + by };
}

/** What `LaneOverflow` needs from its lane. */
interface OverflowingLane {
  /** Creates the delivery of an event. */
  admit(offer: Offer, readAt: number): void;
  /** Whether another rule (debounce) must see each event, so that no overflow range may start. */
  needsEachEvent(): boolean;
  /** Whether the lane reads on only when its ranges are empty. See `OrderChange`. */
  drains(): boolean;
  /** Whether another rule has no capacity for further events. */
  isFull(): boolean;
  /** Whether a delivery waits for a retry or a long delay, or behind one that does. */
  waitsForDelay(delivery: Delivery): boolean;
}

/**
 * Keeps a rate- or concurrency-limited tenant or key (a "group") with many waiting events from
 * filling the lane and delaying all others. The lane takes only a window of the group's events into
 * memory. The rest stay in the log as an overflow range, and the lane's position passes them as if
 * they were settled. When the window is half empty, a second reader reads the range and feeds its
 * events to the lane. A tenant whose failures have used up their share of the storage gets a range
 * too, which is not fed until there is space again. In a queue with `priorities`, every tenant has
 * a window for each priority, so the lane reads to the end of the log past any backlog. Pure.
 *
 * A range is one entry in the lane's row however many events it has, whereas a pending record for
 * each waiting event would cost a write each (docs/design/engine.md).
 *
 * No event may be lost, fed twice, or overtaken by a later event of its key. So an event goes
 * through its tenant's range first and then through its key's, and is never in both. Offsets inside
 * a range that must not be fed are listed as exceptions. While any range exists, each delivery gets
 * a pending record (a "row"). So the position waits for no delivery, and the checkpoint that
 * shortens a range also stores the events that have left it. `FedDeliveries` is the one exception.
 */
export class LaneOverflow implements LaneRule {
  /** Ordered by when they were last fed, so the range that has waited longest comes first. */
  private readonly overflow = new Set<OverflowRange>();
  private readonly byName = {
    perTenant: new Map<string | undefined, OverflowRange>(),
    perKey: new Map<string | undefined, OverflowRange>(),
  };
  private readonly sizes = {
    perTenant: new GroupSizes((each) => this.idOf('perTenant', each)),
    perKey: new GroupSizes((each) => this.idOf('perKey', each)),
  };
  private except = new Set<number>();
  private readonly fed: FedDeliveries;
  private readonly urgent: UrgentDuplicates;
  /**
   * No range starts before this offset. Otherwise later events that already have rows or are in
   * ranges could overtake the events of the new range.
   */
  private startsFrom = 0;
  /**
   * Whether groups have levels. It follows the setting `priorities` only while there is no range,
   * because a range would otherwise lose its events to other groups.
   */
  hasLevels = false;

  constructor(
    private readonly options: LaneOptions,
    private readonly parts: LaneParts,
    private readonly lane: OverflowingLane,
  ) {
    this.fed = new FedDeliveries(parts, SHARED_WINDOWS * options.limits.overflowWindow);
    this.urgent = new UrgentDuplicates(parts, options.topicId);
    this.load(options.row?.overflow);
    this.hasLevels = this.isEmpty ? this.hasPriorities : this.all[0]!.level !== undefined;
  }

  get isEmpty(): boolean {
    return this.overflow.size === 0;
  }

  get hasTenants(): boolean {
    return this.hasLevels || this.byName.perTenant.size > 0;
  }

  /** Whether the lane has overflow ranges, or may get some. */
  get isOn(): boolean {
    return (
      !this.isEmpty ||
      this.hasLevels ||
      this.limits !== undefined ||
      this.options.failureShare?.()?.level === 'tenants-full'
    );
  }

  get all(): readonly Readonly<OverflowRange>[] {
    return [...this.overflow];
  }

  /** How many events wait in overflow ranges. */
  get count(): number {
    return this.all.reduce((sum, { count }) => sum + count, 0);
  }

  get fedWithoutRows(): number {
    return this.fed.size;
  }

  get exceptions(): number {
    return this.except.size;
  }

  /** How many events of one priority wait in overflow ranges. */
  countOf(priority: Priority): number {
    const of = ({ level, count, priorities }: OverflowRange): number =>
      level === priority ? count : Math.min(count, priorities?.[priority] ?? 0);
    return this.all.reduce((sum, range) => sum + of(range), 0);
  }

  /** How many events wait in overflow ranges because the storage for their failures is full. */
  get stopped(): number {
    const overflow = this.all.filter(({ scope, name }) => this.isStopped(scope, name));
    return overflow.reduce((sum, { count }) => sum + count, 0);
  }

  get readsAhead(): 'offsets' | undefined {
    return this.limits || this.hasLevels ? 'offsets' : undefined;
  }

  get stopsReading(): boolean {
    const { contents, position } = this.parts;
    // Deliveries from before a range began hold back the position until their rows are stored.
    const isHeld = !this.isEmpty && contents.withoutRow.size > 0;
    const isFar = position.span >= MOST_WINDOWS * this.options.limits.lookAhead;
    return (isHeld && isFar) || !this.mayPin('reading');
  }

  get overflows(): boolean {
    const { contents, rows } = this.parts;
    if (this.isEmpty && rows.pinned <= 0) return false;
    const hasTooManyRows = rows.pinned + this.fed.size > this.options.limits.maxWaiting;
    return hasTooManyRows || contents.isCrowded || (!this.isEmpty && rows.full);
  }

  /**
   * Stops counting a failed delivery, and the later events of its key, towards the number of
   * deliveries that its tenant may have in the lane. Otherwise waiting retries would keep the
   * tenant's other events in the log.
   */
  failed(delivery: Delivery): void {
    if (!this.isOn) return;
    this.left(delivery);
    for (const each of this.parts.order.lines.around(delivery)) this.sizes.perTenant.delete(each);
  }

  /** With priorities, a tenant's window has only waiting jobs, or it would limit its workers. */
  started(delivery: Delivery): void {
    if (this.hasLevels) this.sizes.perTenant.delete(delivery);
  }

  /**
   * With priorities, gives rows to the deliveries that were read before this time. A job with a low
   * priority can wait for hours, and would hold back the lane's position for that long.
   */
  review(readBefore: number): void {
    this.fed.review(readBefore);
    for (const delivery of this.hasLevels ? this.parts.contents.withoutRow : []) {
      if (delivery.readAt > readBefore) return;
      this.parts.rows.pin(delivery);
    }
  }

  left(delivery: Delivery): void {
    // It may have relied on its stored range.
    if (this.fed.size > 0) this.parts.journal.rowMoved();
    this.sizes.perTenant.delete(delivery);
    this.sizes.perKey.delete(delivery);
  }

  dropped(deliveries: ReadonlySet<Delivery>): void {
    for (const delivery of deliveries) this.left(delivery);
  }

  beforeCollect(): void {
    const { journal } = this.parts;
    if (this.fed.size > 0 && journal.hasChanges) journal.rowMoved();
  }

  collect(changes: LaneChanges): LaneChanges {
    if (changes.row === undefined || this.isEmpty) return changes;
    return { ...changes, row: { ...changes.row, overflow: this.toStored() } };
  }

  /**
   * Adds an event from the live or the catch-up reader to a range, or else gives it to the lane.
   */
  offer(offer: Offer, readAt: number): void {
    if (!this.takes(offer)) this.admit(offer, readAt);
  }

  /**
   * The offset up to which events may now be fed (moved from overflow ranges into the lane), or 0
   * if that must wait. A fed event must not overtake an event that the lane has yet to read again,
   * or that a newer filter may still match.
   */
  feedsUntil(liveOffset: number): number {
    const { position, rows } = this.parts;
    if (position.isSearching || rows.full || !this.mayPin('feeding') || this.lane.isFull())
      return 0;
    const hasRead = position.followsLive || this.lane.drains();
    return Math.min(liveOffset, hasRead ? Infinity : position.nextOffset);
  }

  /**
   * Whether events should now be moved from some overflow range into the lane, because its tenant
   * or key has at most half of the deliveries that it may have. Debounce waits for these events,
   * which may supersede others.
   */
  wantsFeeding(liveOffset: number): boolean {
    return !this.isEmpty && this.nextOffset(this.feedsUntil(liveOffset)) !== undefined;
  }

  /** Whether events of this tenant and priority are about to be fed. Lower ones wait for them. */
  feedsSoon(tenant: string | undefined, level: Priority, liveOffset: number): boolean {
    const range = this.isEmpty
      ? undefined
      : this.byName.perTenant.get(groupId(tenant ?? '', level));
    return (
      !!range?.level && range.from < this.feedsUntil(liveOffset) && this.filled(range) <= 1 / 2
    );
  }

  precedes({ offset, recordKey, tenant = tenantOf(recordKey) }: GroupedEvent): boolean {
    const beginsBefore = (scope: Scope): boolean =>
      (this.of(scope, { offset, recordKey, tenant })?.from ?? Infinity) < offset;
    return !this.isEmpty && (beginsBefore('perTenant') || beginsBefore('perKey'));
  }

  /** Whether an event waits in a range. The lane's position shows such an event as settled. */
  has(event: GroupedEvent): boolean {
    return this.holding(event) !== undefined;
  }

  /**
   * Whether an offset lies in any overflow range. This is for callers that know only the offset,
   * such as a late ack. To be sure, they must read the event and call `has`, which also checks its
   * tenant and key.
   */
  mayHave(offset: number): boolean {
    return (
      !this.except.has(offset) && this.all.some((overflowRange) => spans(overflowRange, offset))
    );
  }

  /**
   * Marks an offset so that its overflow range will not deliver it, because the event has ended or
   * has a pending record.
   * @param event its tenant and key, if known, to correct the range's count
   */
  exclude(offset: number, event?: GroupedEvent): void {
    const overflowRange = event && this.holding(event);
    if (overflowRange !== undefined && overflowRange.count > 0) recount(overflowRange, event!, -1);
    if (this.mayHave(offset)) this.addException(offset);
  }

  /**
   * Counts all deliveries towards their windows (the number that each tenant and key may have in
   * the lane), for example after limits were switched on.
   */
  trackAll(): void {
    this.fed.pin();
    if (this.isEmpty && this.hasLevels !== this.hasPriorities) {
      this.hasLevels = this.hasPriorities;
      for (const sizes of Object.values(this.sizes)) sizes.clear();
    }
    if (this.isOn) for (const delivery of this.parts.contents.deliveries) this.track(delivery);
  }

  /**
   * Notes a pending record that the lane has loaded from Postgres. A manual retry or a resend must
   * not also be delivered from an overflow range. For any other undelivered row, no new range may
   * start before it, or it would overtake that range's events.
   */
  restored({ topicId, offset, state, operationId }: PendingRecord): void {
    if (topicId !== this.options.topicId || state === 'done' || state === 'dead') return;
    if (state === 'requested' || operationId !== null) this.exclude(offset);
    else this.startsFrom = Math.max(this.startsFrom, offset);
  }

  /** Truncates all ranges at an offset, because the lane is about to read again from there. */
  cut(end: number): void {
    this.fed.pin();
    this.startsFrom = Math.max(this.startsFrom, this.parts.position.matchedUntil);
    this.load(overflowBefore(this.toStored(), end));
    if (this.hasLevels !== this.hasPriorities) this.trackAll();
  }

  /**
   * The offset at which to read next, to move events from overflow ranges into the lane. Returns
   * undefined if every tenant or key with a range still has enough deliveries in the lane.
   * @param end feeding stops before this offset
   * @param preferred is returned if a range starts at this offset and its window is not full
   */
  nextOffset(end: number, preferred?: number): number | undefined {
    let next: number | undefined;
    for (const overflowRange of this.overflow) {
      const { from } = overflowRange;
      if (from >= end || (next !== undefined && from !== preferred)) continue;
      const filled = this.filled(overflowRange);
      if (from === preferred && filled < 1) return from;
      if (filled <= 1 / 2) next ??= from;
    }
    return next;
  }

  /**
   * Moves events from the overflow ranges that start in `from`..`until` into the lane, until each
   * tenant or key has as many deliveries as it may have (its window is full).
   * @param offers the events between these offsets that may be in a range, in offset order. The
   *   iteration stops once all windows are full.
   */
  feed(from: number, until: number, offers: Iterable<Offer>, readAt: number): void {
    const moving = new Set(
      this.all.filter((overflowRange) => overflowRange.from >= from && overflowRange.from < until),
    );
    for (const offer of offers) {
      const overflowRange = this.holding(offer);
      if (overflowRange === undefined || !moving.has(overflowRange)) continue;
      if (this.filled(overflowRange) >= 1) {
        moving.delete(overflowRange);
        this.advance(overflowRange, offer.offset);
        if (moving.size === 0) break;
        continue;
      }
      recount(overflowRange, offer, -1);
      if (this.urgent.supersedes(offer, readAt)) continue;
      const ofKey =
        overflowRange.scope === 'perTenant' &&
        (this.of('perKey', offer) ?? this.startIfFull('perKey', offer));
      if (!ofKey) this.admit({ ...offer, isFed: true }, readAt, overflowRange);
      else {
        // As long as it has jobs without rows, the stored range would still cover this event.
        this.fed.pin(overflowRange);
        this.extend(ofKey, offer);
        if (moving.delete(ofKey)) this.advance(ofKey, offer.offset);
      }
    }
    for (const overflowRange of moving) this.advance(overflowRange, until);
    if (this.isEmpty && this.hasLevels !== this.hasPriorities) this.trackAll();
  }

  private get hasPriorities(): boolean {
    return this.options.hasPriorities?.() === true;
  }

  /** The limits of tenants and keys, or undefined if they are off or may not start a range now. */
  private get limits(): FlowSettings | undefined {
    const { groups } = this.options;
    return groups?.isOn && !this.lane.needsEachEvent() ? groups.settings : undefined;
  }

  /** The ranges for the lane's row, or undefined if there are none. */
  toStored(): StoredOverflow | undefined {
    if (this.isEmpty) return undefined;
    const except: number[] = [];
    const all = Array.from(this.overflow, (range) => this.fed.stored(range, except));
    const { from } = rangeOf(all);
    for (const offset of this.except)
      if (offset < from) this.except.delete(offset);
      else except.push(offset);
    return {
      all,
      except: [...new Set(Float64Array.from(except).sort())],
      ...this.urgent.storedFrom(from),
    };
  }

  /**
   * Leaves an event in the log, as part of an overflow range, if its tenant or key has or needs
   * such a range.
   * @returns whether the event is in a range
   */
  private takes(event: GroupedEvent): boolean {
    const { offset } = event;
    if (this.parts.contents.knows(offset)) {
      // The group's range may grow past this offset, and would then feed the event a second time.
      const isAfter = this.endingBefore('perTenant', event) ?? this.endingBefore('perKey', event);
      if (isAfter && !this.has(event)) this.addException(offset);
      return false;
    }
    if (!this.has(event)) {
      let overflowRange =
        this.endingBefore('perTenant', event) ?? this.endingBefore('perKey', event);
      if (this.mayPass(event, overflowRange)) return false;
      // No range starts at an event that is read again. The position could jump over the settled
      // events after it, so these would not be listed as exceptions, and would be fed later.
      if (offset >= Math.max(this.startsFrom, this.parts.position.readUntil))
        overflowRange ??=
          this.startIfStopped(event) ??
          this.startIfFull('perKey', event) ??
          this.startIfFull('perTenant', event);
      if (overflowRange === undefined) return false;
      this.extend(overflowRange, event);
    }
    this.parts.position.passOver(offset);
    return true;
  }

  /** Whether this is an urgent unique job that enters the lane although its window is full. */
  private mayPass(event: GroupedEvent, ahead: OverflowRange | undefined): boolean {
    if (!this.hasLevels || event.priority !== 'high' || levelOf(event) !== 'unique') return false;
    if (this.filled(this.groupOf('perTenant', event)!) >= 2) return false;
    if (ahead === undefined) return true;
    if (!this.urgent.add(event)) return false;
    this.addException(event.offset);
    return true;
  }

  /**
   * Counts a delivery towards the windows of its tenant and key, and gives it a pending record
   * while the lane has any overflow range. Repeating this changes nothing.
   * @param fedFrom the range that has just fed it
   */
  private track(delivery: Delivery | undefined, fedFrom?: OverflowRange): void {
    if (delivery === undefined) return;
    // A resend that waits for a range must not fill its window.
    if (delivery.operationId !== null && this.parts.order.lines.isHeld(delivery)) return;
    const { perTenant, perKey } = this.sizes;
    if (!delivery.isRetry) perKey.add(delivery);
    // Deliveries that wait for a retry or a long delay do not count towards a tenant's window, or
    // they would keep the tenant's due events in the log.
    const hasStarted = this.hasLevels && delivery.state === 'running';
    if (!hasStarted && !this.lane.waitsForDelay(delivery)) perTenant.add(delivery);
    // The leases of unique and of limited jobs are stored at once, and would come back as rows.
    const mayLackRow = fedFrom?.level && fedFrom.level !== 'unique' && !this.options.groups?.isOn;
    if (mayLackRow) this.fed.add(fedFrom, delivery);
    else if (!this.isEmpty) this.parts.rows.pin(delivery);
  }

  private admit(offer: Offer, readAt: number, fedFrom?: OverflowRange): void {
    this.lane.admit(offer, readAt);
    this.track(this.parts.contents.deliveries.at(offer.offset), fedFrom);
  }

  private mayPin(step: keyof typeof MOST_PINNED): boolean {
    return this.parts.rows.pinned < MOST_PINNED[step] * this.options.limits.lookAhead;
  }

  private of(scope: Scope, event: GroupedEvent): OverflowRange | undefined {
    const overflow = this.byName[scope];
    return overflow.size === 0 ? undefined : overflow.get(this.idOf(scope, event));
  }

  private groupOf(scope: Scope, event: GroupedEvent): OverflowGroup | undefined {
    const name = groupNameOf(scope, event, this.hasLevels);
    if (name === undefined) return undefined;
    return this.hasLevels ? { scope, name, level: levelOf(event) } : { scope, name };
  }

  private idOf(scope: Scope, event: GroupedEvent): string | undefined {
    const group = this.groupOf(scope, event);
    return group && groupId(group.name, group.level);
  }

  private endingBefore(scope: Scope, event: GroupedEvent): OverflowRange | undefined {
    const overflowRange = this.of(scope, event);
    return overflowRange !== undefined && overflowRange.until <= event.offset
      ? overflowRange
      : undefined;
  }

  private holding(event: GroupedEvent): OverflowRange | undefined {
    const { offset } = event;
    const ofTenant = this.of('perTenant', event);
    const overflowRange = spans(ofTenant, offset) ? ofTenant : this.of('perKey', event);
    return spans(overflowRange, offset) && !this.except.has(offset) ? overflowRange : undefined;
  }

  /**
   * How much of its window a tenant or key uses, where 1 means full. The window is the number of
   * deliveries that it may have in the lane. Windows shrink as the lane fills, so that many tenants
   * and keys fit.
   */
  private filled(group: OverflowGroup): number {
    const { scope, name, level } = group;
    if (this.isStopped(scope, name)) return Infinity;
    const { overflowWindow } = this.options.limits;
    const { limits } = this;
    const window = Math.max(this.windowOf(group), overflowWindow * LEAST);
    const running = limits?.[scope]?.concurrency ?? 0;
    const filled = this.sizes[scope].of(groupId(name, level)) / (window + running);
    // A range whose limit was removed must not slow its group, so it is fed whenever the lane has
    // few ready deliveries.
    const isLeftOver = scope === 'perTenant' ? !this.isLimited(scope) : this.lane.needsEachEvent();
    return isLeftOver ? Math.min(filled, this.parts.order.size / overflowWindow) : filled;
  }

  private windowOf({ scope, level }: OverflowGroup): number {
    const { overflowWindow } = this.options.limits;
    const { limits } = this;
    if (scope === 'perTenant' && level !== undefined) {
      const free = 2 * SHARED_WINDOWS * LARGER * overflowWindow - this.sizes.perTenant.total;
      const isWide = level === 'unique' || (limits?.perKey && !limits.perTenant);
      return isWide ? free * WIDE_SHARE : Math.min(LARGER * overflowWindow, free * SHARE);
    }
    const free = SHARED_WINDOWS * overflowWindow - this.parts.contents.deliveries.size;
    const window = Math.min(overflowWindow, free * SHARE);
    return scope === 'perKey' && this.isLimited('perTenant') ? window * SHARE : window;
  }

  /** Whether the groups of a scope have windows. */
  private isLimited(scope: Scope): boolean {
    const { limits } = this;
    if (limits?.[scope]) return true;
    if (scope === 'perTenant') return this.hasLevels && this.hasPriorities;
    // An ordered key runs one event at a time, so it can fill the lane even without `perKey`.
    return limits !== undefined && this.options.ordered();
  }

  private startIfFull(scope: Scope, event: GroupedEvent): OverflowRange | undefined {
    // A record does not show that it is in its partition's line, so a status could not find it in a
    // range of that line. The range of its tenant keeps its order just as well.
    if (scope === 'perKey' && isPartition(event.recordKey ?? '')) return undefined;
    const group = this.isLimited(scope) ? this.groupOf(scope, event) : undefined;
    if (group === undefined || this.overflow.size >= MOST_RANGES || this.filled(group) < 1)
      return undefined;
    return this.start(group, event.offset);
  }

  /** Whether a group must wait because the storage for its failures is full. */
  private isStopped(scope: Scope, name: string): boolean {
    const share = this.options.failureShare?.();
    if (share === undefined) return false;
    return (
      share.level === 'full' ||
      share.tenants.has(scope === 'perKey' ? (tenantOf(name) ?? '') : name)
    );
  }

  private startIfStopped(event: GroupedEvent): OverflowRange | undefined {
    const isStopped = this.options.failureShare?.()?.tenants.has(event.tenant ?? '');
    const group = isStopped ? this.groupOf('perTenant', event) : undefined;
    return group && this.start(group, event.offset);
  }

  private start(group: OverflowGroup, offset: number): OverflowRange {
    const overflowRange = { ...group, from: offset, until: offset, count: 0 };
    this.add(overflowRange);
    if (this.overflow.size === 1) this.trackAll();
    return overflowRange;
  }

  private extend(overflowRange: OverflowRange, event: GroupedEvent): void {
    overflowRange.until = event.offset + 1;
    recount(overflowRange, event, 1);
    this.startsFrom = Math.max(this.startsFrom, overflowRange.until);
    this.parts.journal.rowMoved();
  }

  private advance(overflowRange: OverflowRange, offset: number): void {
    overflowRange.from = offset;
    overflowRange.count = Math.max(1, Math.min(overflowRange.count, overflowRange.until - offset));
    this.overflow.delete(overflowRange);
    if (offset < overflowRange.until) this.overflow.add(overflowRange);
    else {
      this.byName[overflowRange.scope].delete(groupId(overflowRange.name, overflowRange.level));
      this.fed.pin(overflowRange);
    }
    if (this.isEmpty) this.load(undefined);
    this.parts.journal.rowMoved();
  }

  private addException(offset: number): void {
    this.except.add(offset);
    this.parts.journal.rowMoved();
  }

  private add(overflowRange: OverflowRange): void {
    this.overflow.add(overflowRange);
    this.byName[overflowRange.scope].set(
      groupId(overflowRange.name, overflowRange.level),
      overflowRange,
    );
    this.startsFrom = Math.max(this.startsFrom, overflowRange.until);
  }

  private load(stored: StoredOverflow | undefined): void {
    for (const each of [this.overflow, this.byName.perTenant, this.byName.perKey]) each.clear();
    for (const overflowRange of stored?.all ?? []) this.add({ ...overflowRange });
    this.except = new Set(stored?.except);
    this.urgent.load(stored);
  }
}
