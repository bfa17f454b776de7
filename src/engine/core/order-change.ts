import { orderRulesNamed, type OrderRules } from '#model/subscriptions/flow-settings.js';
import type { DelayOptions } from './delays/lane-delays.js';
import type { Delivery } from './delivery.js';
import type { LaneParts } from './lane/lane-parts.js';
import type { LaneRule } from './lane/lane-rules.js';
import { isPartition, keyOf, UNORDERED, type LaneOrderRule } from './order-key.js';
import type { OverflowGroup } from './overflow/overflow-range.js';

/**
 * Keeps new events from overtaking those that have begun under other settings. The lane reads on
 * only when the change is complete. Until then its row stores the former order, so a new owner
 * starts the change again (docs/design/engine.md#the-order-of-a-key). Pure.
 */
export class OrderChange implements LaneRule {
  /** How the lane's events get their order keys. A new rule applies only once the change is complete. */
  rules: OrderRules;
  /** Whether the lane's `deferred` rows have yet to join the lines of their keys. */
  awaitsRows = false;
  /** Whether the lane first finishes all that has order keys of the former rule. */
  drains = false;
  private applied: LaneOrderRule;

  /** @param ranges the lane's overflow ranges */
  constructor(
    private readonly options: DelayOptions,
    private readonly parts: LaneParts,
    private readonly ranges: () => readonly OverflowGroup[],
  ) {
    const { row } = options;
    const stored = row === undefined || row.isImplied ? {} : { isOn: false, ...row.order };
    this.applied = parts.position.order = { ...this.wanted, ...stored };
    this.rules = orderRulesNamed(this.applied.keyRule);
  }

  /** Whether deliveries must stay in memory, where the change can see them. */
  get isUnderWay(): boolean {
    return this.awaitsRows || this.drains;
  }

  get stopsReading(): boolean {
    return this.isUnderWay;
  }

  get overflows(): boolean {
    return this.isUnderWay;
  }

  /** A resend has an order key of the new rule. */
  precedes(): boolean {
    return this.drains;
  }

  /** Begins the change, if the subscription's order is not the lane's. */
  apply(liveOffset: number): void {
    const { applied, wanted } = this;
    if (applied.isOn === wanted.isOn && applied.keyRule === wanted.keyRule) return;
    this.applied = wanted;
    const { contents, order, position, reading } = this.parts;
    const { keeper } = this.options;
    const isTurnedOn = wanted.isOn && !applied.isOn;
    const defers = ({ state }: Delivery): boolean => state === 'deferring';
    if (isTurnedOn && keeper && (keeper.hasRows || [...contents.deliveries].some(defers))) {
      this.awaitsRows = true;
      keeper.deferred(-Infinity);
    }
    // Giving up the order must not wait, because it frees a partition that is stuck.
    const losesTenants =
      orderRulesNamed(wanted.keyRule).ordersByKafkaKey && !this.rules.ordersByKafkaKey;
    const isGivenUp = !wanted.isOn && !losesTenants;
    this.drains = wanted.keyRule !== position.order.keyRule && !isGivenUp;
    if (this.awaitsRows || contents.deliveries.size + this.ranges().length > 0)
      reading.goBehind(position.reason ?? 'full', liveOffset);
    if (isTurnedOn) order.lineUp(contents.deliveries);
    // The events that were just dropped may be the earlier ones of their keys.
    if (isTurnedOn && !this.drains) reading.holdAfter((position.fromOffset ?? 0) - 1, liveOffset);
    this.review();
  }

  /** Completes the change if it can. Call it before each checkpoint. */
  review(): void {
    const { position, journal } = this.parts;
    if (position.order === this.applied) return;
    this.drains &&= this.awaitsRows || this.hasWork;
    if (this.isUnderWay) return;
    position.order = this.applied;
    this.rules = orderRulesNamed(this.applied.keyRule);
    journal.rowMoved();
  }

  /** Held deliveries do not count, because they wait for the reader. */
  private get hasWork(): boolean {
    const { contents, order } = this.parts;
    if (this.ranges().some((range) => this.losesName(range))) return true;
    return [...contents.deliveries].some((each) => !each.isWaiting || !order.lines.isHeld(each));
  }

  /** Whether a range's events would no longer be found by their keys under the new rule. */
  private losesName({ scope, name }: OverflowGroup): boolean {
    const { ordering, ordersByKafkaKey } = orderRulesNamed(this.applied.keyRule);
    const isKept = ordering !== 'partition' && !(ordersByKafkaKey && keyOf(name) !== name);
    return scope === 'perKey' && (!isKept || isPartition(name));
  }

  private get wanted(): LaneOrderRule {
    return { isOn: this.options.ordered(), keyRule: this.options.keyRule?.() ?? UNORDERED.keyRule };
  }
}
