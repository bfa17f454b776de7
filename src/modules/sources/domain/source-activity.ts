/** What a source has accepted and refused, and the health that follows from it (ADR 182). */
import type { PathOption } from './source-settings.js';

/**
 * What a refusal says about a source.
 * - `noise`: any scanner causes it. It makes a source fail only until it has accepted a request.
 * - `suspect`: the sender knows how the provider signs, so it may be the provider.
 * - `loss`: a verified event was not stored. No stranger can cause it.
 */
type Weight = 'noise' | 'suspect' | 'loss';

const REASONS = {
  'method-not-allowed': ['noise', 'Its requests have another method than the provider uses.'],
  compressed: ['noise', 'Its requests are compressed.'],
  'signature-missing': ['noise', 'Its requests have no signature or token.'],
  'signature-malformed': ['noise', 'Its requests have a signature of another form.'],
  'signature-mismatch': ['suspect', 'No secret matches its requests.'],
  'time-out-of-range': ['suspect', 'Its requests were signed too long ago, or a clock is wrong.'],
  'secret-missing': ['suspect', 'It has no secret to verify its requests with.'],
  incomplete: ['suspect', 'The bodies of its requests do not arrive in time.'],
  flooded: ['suspect', 'Forged requests have used up its budget for large bodies.'],
  'too-large': ['suspect', 'Its requests are larger than maxBodyBytes, and cannot be verified.'],
  'rate-limited': [
    'loss',
    "The provider has sent more than maxRequestsPerSecond, or the tenant's eventsPerSecond.",
  ],
  rejected: ['loss', 'Its topic is gone, or has rejected an event.'],
  unavailable: ['loss', 'An event could not be stored in time.'],
} as const satisfies Record<string, readonly [Weight, message: string]>;

/** Why a source has refused a request. docs/reference/sources.md explains each reason. */
export type Reason = keyof typeof REASONS;
export const reasons = Object.keys(REASONS) as readonly Reason[];

/** Why a source fails, in words. */
export const healthMessageOf = (reason: Reason): string => REASONS[reason][1];

/** The warning for each option that finds no value, and what follows for the event. */
const NOT_FOUND = {
  idFrom: ['id-not-found', 'so a retry is stored again'],
  typeFrom: ['type-not-found', 'so its type is "webhook"'],
  keyFrom: ['key-not-found', 'so it has no partition key'],
} as const;

/** Why a source fails or warns. */
export const healthReasons = [...reasons, ...Object.values(NOT_FOUND).map(([reason]) => reason)];

/** Each reason has its own places in the list, so that noise cannot push out a loss. */
export const KEPT_PER_REASON = 10;
/** Fewer may be somebody's test with curl. */
const FAILING_AT_REFUSALS = 3;
/** A source that has accepted a request this recently does not only refuse. */
const QUIET_MS = 60 * 60_000;
/** The same after a false alarm. Otherwise a stranger could raise one in each pause of the provider. */
const QUIET_AGAIN_MS = 7 * 24 * 60 * 60_000;
/** A source that loses events now and then does not notify more often than this. */
const ANNOUNCE_EVERY_MS = 15 * 60_000;
/** A source warns after this many refusals and this much time without an accepted request. */
const WARNING_AT_REFUSALS = 10;
const WARNING_AFTER_MS = 5 * 60_000;
/** Noise is forgotten after such a pause, so that the visits of scanners do not add up. */
const NOISE_ENDS_AFTER_MS = 15 * 60_000;

/** A refused request. It has no text of a request that was not verified. */
export interface Refusal {
  readonly at: Date;
  readonly reason: Reason;
  readonly detail: string;
  /** Of a verified request, so that the provider can be asked for it again. */
  readonly eventId: string | null;
  readonly eventType: string | null;
}

/** `waiting`: it has not accepted a request yet. */
export const sourceStates = ['waiting', 'healthy', 'warning', 'failing'] as const;

/** The health that a source shows. `since` is in Unix milliseconds. */
export interface Health {
  readonly state: (typeof sourceStates)[number];
  readonly reason: (typeof healthReasons)[number] | null;
  readonly message: string | null;
  readonly since: number;
}

type PathCounts = Partial<Record<PathOption, number>>;

/** The stored summary of a source's requests. Times are Unix milliseconds. */
export interface Activity {
  /** A warning depends on the time, so `healthOf` derives it. */
  readonly state: Exclude<Health['state'], 'warning'>;
  /** Set while it fails. */
  readonly reason: Reason | null;
  readonly since: number;
  readonly lastAcceptedAt: number | null;
  readonly lastRefusedAt: number | null;
  readonly refused: Readonly<Partial<Record<Reason, number>>>;
  /** The refusals that count, since the last accepted request. */
  readonly refusedInARow: number;
  /** The version of the source that had worked, and then failed by unverified requests alone. */
  readonly suspectedVersion: number | null;
  /** When its last failure was announced, and whether its recovery is yet to be. */
  readonly announced: { readonly at: number; readonly isOpen: boolean } | null;
  /** All refusals since the last accepted request, noise too. */
  readonly streak?: { readonly count: number; readonly since: number; readonly reason: Reason };
  /** The number of events in which each option has found no value. */
  readonly notFound?: Readonly<PathCounts>;
  /** Set if an option has found no value in the last event. */
  readonly lastNotFound?: { readonly option: PathOption; readonly since: number };
}

/** The activity of a new source. */
export const noActivity = (now: Date): Activity => ({
  state: 'waiting',
  reason: null,
  since: now.getTime(),
  lastAcceptedAt: null,
  lastRefusedAt: null,
  refused: {},
  refusedInARow: 0,
  suspectedVersion: null,
  announced: null,
});

interface OfReason {
  count: number;
  sinceAccepted: number;
  /** Oldest first. */
  readonly last: Refusal[];
}

/** What one process has seen of a source since it last saved. Its size is bounded. */
export class Tally {
  acceptedAt: number | null = null;
  readonly byReason = new Map<Reason, OfReason>();
  readonly notFound: PathCounts = {};
  /** Of the last event; undefined without one. */
  lastNotFound: readonly PathOption[] | undefined;

  /** @param notFound for an event, the options that have found no value; omit it for a handshake */
  accept(atMs: number, notFound?: readonly PathOption[]): void {
    this.lastNotFound = notFound ?? this.lastNotFound;
    for (const option of notFound ?? []) this.notFound[option] = (this.notFound[option] ?? 0) + 1;
    this.acceptedAt = atMs;
    for (const each of this.byReason.values()) each.sinceAccepted = 0;
  }

  refuse(refusal: Refusal): void {
    const each = this.byReason.get(refusal.reason) ?? { count: 0, sinceAccepted: 0, last: [] };
    // The newest reason comes last.
    this.byReason.delete(refusal.reason);
    this.byReason.set(refusal.reason, each);
    each.count += 1;
    each.sinceAccepted += 1;
    if (each.last.push(refusal) > KEPT_PER_REASON) each.last.shift();
  }

  /** The kept refusals, oldest first. */
  get refusals(): readonly Refusal[] {
    const all = [...this.byReason.values()].flatMap(({ last }) => last);
    return all.sort((a, b) => a.at.getTime() - b.at.getTime());
  }
}

const latest = (a: number | null, b: number | null): number | null =>
  a === null || b === null ? (a ?? b) : Math.max(a, b);

const weightOf = (reason: Reason): Weight => REASONS[reason][0];

/** The reasons of a tally that count, each with its refusals since the last accepted request. */
const counted = ({ byReason }: Tally, hasEverAccepted: boolean) =>
  [...byReason].filter(
    ([reason, { sinceAccepted }]) =>
      sinceAccepted > 0 && !(hasEverAccepted && weightOf(reason) === 'noise'),
  );

function withCounts(before: Activity, tally: Tally): Activity {
  const refused = { ...before.refused };
  for (const [reason, { count }] of tally.byReason)
    refused[reason] = (refused[reason] ?? 0) + count;
  const lastAcceptedAt = latest(before.lastAcceptedAt, tally.acceptedAt);
  const lastRefusedAt = latest(before.lastRefusedAt, tally.refusals.at(-1)?.at.getTime() ?? null);
  const refusedInARow = counted(tally, lastAcceptedAt !== null).reduce(
    (sum, [, { sinceAccepted }]) => sum + sinceAccepted,
    tally.acceptedAt === null ? before.refusedInARow : 0,
  );
  return { ...before, refused, lastAcceptedAt, lastRefusedAt, refusedInARow };
}

/** The streak of refusals, unless it was only noise and has ended. */
const streakAt = ({ streak, lastRefusedAt }: Activity, nowMs: number): Activity['streak'] =>
  streak && weightOf(streak.reason) === 'noise' && nowMs - lastRefusedAt! >= NOISE_ENDS_AFTER_MS
    ? undefined
    : streak;

function streakAfter(before: Activity, tally: Tally, nowMs: number): Activity['streak'] {
  let streak = tally.acceptedAt === null ? streakAt(before, nowMs) : undefined;
  for (const [reason, { sinceAccepted }] of counted(tally, false))
    streak = {
      count: (streak?.count ?? 0) + sinceAccepted,
      since: streak?.since ?? nowMs,
      reason: streak && weightOf(reason) === 'noise' ? streak.reason : reason,
    };
  return streak;
}

function notFoundAfter(before: Activity, tally: Tally, nowMs: number): Partial<Activity> {
  if (tally.lastNotFound === undefined) return {};
  const notFound = { ...before.notFound };
  for (const [each, count] of Object.entries(tally.notFound) as [PathOption, number][])
    notFound[each] = (notFound[each] ?? 0) + count;
  const [option] = tally.lastNotFound;
  return {
    notFound,
    lastNotFound: option && { option, since: before.lastNotFound?.since ?? nowMs },
  };
}

/**
 * The health of a source at a time. A stranger can cause a streak of refusals while the provider
 * pauses, so a streak is only a warning, and notifies nobody.
 */
export function healthOf(activity: Activity, nowMs: number): Health {
  const { state, reason, since, lastNotFound, lastRefusedAt } = activity;
  const stored = { state, reason, message: reason && healthMessageOf(reason), since };
  if (state !== 'healthy') return stored;
  const streak = streakAt(activity, nowMs);
  if (streak !== undefined && streak.count >= WARNING_AT_REFUSALS) {
    // One burst of noise is a scanner. One burst of wrong signatures may be lost events.
    const end = weightOf(streak.reason) === 'noise' ? lastRefusedAt! : nowMs;
    const message = `It has refused its last ${streak.count} requests, from the provider or from strangers. ${healthMessageOf(streak.reason)}`;
    if (end - streak.since >= WARNING_AFTER_MS)
      return { state: 'warning', reason: streak.reason, message, since: streak.since };
  }
  if (lastNotFound === undefined) return stored;
  const [warning, effect] = NOT_FOUND[lastNotFound.option];
  const message = `${lastNotFound.option} has found no value in the last event, ${effect}.`;
  return { state: 'warning', reason: warning, message, since: lastNotFound.since };
}

/** The reason why a tally makes its source fail, if it does. */
function failureIn(
  tally: Tally,
  activity: Activity,
  version: number,
  nowMs: number,
): Reason | undefined {
  const loss = [...tally.byReason.keys()].findLast((reason) => weightOf(reason) === 'loss');
  if (loss !== undefined) return loss;
  const { refusedInARow, lastAcceptedAt, suspectedVersion } = activity;
  const quietMs = suspectedVersion === version ? QUIET_AGAIN_MS : QUIET_MS;
  const isQuiet = lastAcceptedAt === null || nowMs - lastAcceptedAt >= quietMs;
  if (!isQuiet || refusedInARow < FAILING_AT_REFUSALS) return undefined;
  const found = counted(tally, lastAcceptedAt !== null).map(([reason]) => reason);
  return found.findLast((reason) => weightOf(reason) === 'suspect') ?? found.at(-1);
}

/** An activity, and what people should hear of it. */
export interface ActivityUpdate {
  readonly activity: Activity;
  readonly news?: 'source.refusing' | 'source.recovered';
}

/**
 * Adds a tally to a source's activity. A source fails until it accepts a request again.
 * @param version of the source's definition
 */
export function applyTally(
  before: Activity,
  tally: Tally,
  version: number,
  nowMs: number,
): ActivityUpdate {
  const counts = {
    ...withCounts(before, tally),
    ...notFoundAfter(before, tally, nowMs),
    streak: streakAfter(before, tally, nowMs),
  };
  const reason = failureIn(tally, counts, version, nowMs) ?? null;
  if (reason === null && tally.acceptedAt === null) return { activity: counts };
  const state = reason === null ? 'healthy' : 'failing';
  const hadWarning = healthOf(before, nowMs).state === 'warning';
  const since = state === before.state && !hadWarning ? before.since : nowMs;
  const isSuspected = before.state === 'healthy' && reason !== null && weightOf(reason) !== 'loss';
  const suspectedVersion = isSuspected ? version : before.suspectedVersion;
  const activity: Activity = { ...counts, state, reason, since, suspectedVersion };
  const { at = -Infinity, isOpen = false } = before.announced ?? {};
  if (state === 'healthy' && isOpen)
    return {
      activity: { ...activity, announced: { at, isOpen: false } },
      news: 'source.recovered',
    };
  if (state === 'healthy' || isOpen || nowMs - at < ANNOUNCE_EVERY_MS) return { activity };
  const announced = { at: nowMs, isOpen: true };
  return { activity: { ...activity, announced }, news: 'source.refusing' };
}
