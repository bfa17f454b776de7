import type { DeliveryHealth } from '#model/subscriptions/health.js';
import type { Observation } from './assess-health.js';
import type { TopicBounds, TopicReading } from './backlog.js';

/** What the last check of health has measured of a subscription. Undefined: it is unknown. */
export interface Figures {
  /** Its own undelivered events, as far as they are counted. */
  readonly backlog: number | undefined;
  /** How long its oldest due event had waited; 0: none waited. */
  readonly oldestAgeSeconds: number | undefined;
  /** Undefined: its kind has none. */
  readonly deadLetters: number | undefined;
  /** Undefined: there was never anything to report. */
  readonly health: DeliveryHealth | undefined;
}

/** The figures of one check. A 0 would end an alert, so it never stands for an unknown value. Pure. */
export function figuresOf(
  { subscription, facts, wait, now, bounds }: Observation & { readonly bounds: TopicBounds },
  health: DeliveryHealth | undefined,
  backlog: number,
  parts: readonly TopicReading[] = [{ state: subscription, facts, bounds }],
): Figures {
  const { kind, status } = subscription;
  const isLagKnown = parts.every((part) => part.bounds.ends !== undefined) || status === 'broken';
  const oldestAt = wait.oldestAt ?? (wait.isComplete ? now : undefined);
  return {
    backlog: isLagKnown ? backlog : undefined,
    oldestAgeSeconds: oldestAt === undefined ? undefined : (now - oldestAt) / 1_000,
    deadLetters: kind === 'queue' || kind === 'webhook' ? (facts.deadLetters ?? 0) : undefined,
    health,
  };
}

const NOTHING: Figures = { backlog: 0, oldestAgeSeconds: 0, deadLetters: 0, health: undefined };

/** The figures of a quiet subscription. They stay for long, so they omit events on their way. */
export const quietFigures = (health: DeliveryHealth | undefined): Figures =>
  health ? { ...NOTHING, health } : NOTHING;
