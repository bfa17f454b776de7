import type { Delivery } from './delivery.js';

/** The answer of a condition that is met. */
export const AT_ONCE = 0;

/** Why events wait. */
export interface Why {
  /** Shown in the subscription's health, which its tenant can see too. */
  readonly message: string;
  /**
   * Whether a long wait counts as a stall. If false, the wait is intended and raises no alarm,
   * however long it lasts.
   */
  readonly stalls: boolean;
}

/**
 * Something that must hold before a webhook's request or a queue's lease
 * (docs/design/engine.md#conditions). All subscribers share the object, so it keeps no state.
 * `mono` is monotonic, and `now` is Unix milliseconds.
 */
export interface Condition<Subject, Reason extends Why = Why> {
  /**
   * Returns `AT_ONCE` if the condition is met, or else the monotonic time at which a timer checks
   * it again. Infinity sets no timer, so something else must call `pump`. This runs for each
   * attempt, and should allocate nothing.
   */
  notBefore(subject: Subject, mono: number, now: number): number;
  /** Explains the wait to users. Null if they learn the cause in another way. */
  readonly why: ((subject: Subject) => Reason) | null;
  /**
   * Set if the condition limits capacity, such as a concurrency or a rate. Such waits are short, so
   * lanes do not become idle during them. An attempt that has started already has its part of the
   * capacity, and is not checked against the limit again.
   */
  readonly isLimit?: true;
  /**
   * Whether an attempt that started and then had to wait, for example for its record, may go on. By
   * default a limit allows it, and any other condition is asked through `notBefore`.
   */
  stillAllows?(subject: Subject, mono: number, delivery?: Delivery): boolean;
  /**
   * Whether the condition relies on state that would be lost if the idle subscriber were evicted
   * from memory.
   */
  keepsAwake?(subject: Subject, mono: number): boolean;
}

/** Asks the conditions of one subscriber in their order, and remembers the first unmet one. Pure. */
export class Gate<Subject, Reason extends Why = Why> {
  /** The condition at which the last `allows` stopped. */
  unmet: Condition<Subject, Reason> | undefined;
  /** Since when that condition has been unmet, and when to ask it again. Both are monotonic. */
  since = 0;
  until = 0;

  constructor(
    private readonly conditions: readonly Condition<Subject, Reason>[],
    private readonly subject: Subject,
  ) {}

  get why(): Reason | undefined {
    return this.unmet?.why?.(this.subject);
  }

  /**
   * Whether all conditions are met, so that an attempt may start. If not, `unmet` and `until` say
   * which condition to wait for, and how long.
   * @param mono monotonic milliseconds, while `now` is Unix milliseconds
   */
  allows(mono: number, now: number): boolean {
    for (const condition of this.conditions) {
      const until = condition.notBefore(this.subject, mono, now);
      if (until <= mono) continue;
      if (condition !== this.unmet) this.since = mono;
      this.unmet = condition;
      this.until = until;
      return false;
    }
    this.unmet = undefined;
    return true;
  }

  /**
   * Checks the conditions again for an attempt that has started but then had to wait, for example
   * for its Kafka record. If this returns false, the attempt is not made and does not count.
   */
  stillAllows(mono: number, now: number, delivery?: Delivery): boolean {
    for (const condition of this.conditions) {
      const allows =
        condition.stillAllows?.(this.subject, mono, delivery) ??
        (condition.isLimit || condition.notBefore(this.subject, mono, now) <= mono);
      if (!allows) return false;
    }
    return true;
  }

  keepsAwake(mono: number): boolean {
    return this.conditions.some((each) => each.keepsAwake?.(this.subject, mono));
  }
}
