import { requireThat } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { request, type ResponseOf } from '../http/request.js';
import { known } from '../options.js';
import { after, onAbort, sleep } from '../signals.js';
import { waitTimeout } from './wait-for.js';

const PATH = '/v1/timelines/{correlationId}';
const OPTIONS = ['tenant', 'subscriptions', 'reminderSeconds', 'signal'] as const;
/** The time for the last look, which says what is unfinished. */
const GRACE_MS = 5_000;
type Page = ResponseOf<'GET', typeof PATH>;

/** An event or a reminder in a timeline, with its deliveries. */
export type TimelineEvent = Page['data'][number];
/** A chain of events. Each event comes before those that it has caused. */
export type Timeline = Omit<Page, 'data' | 'nextCursor' | 'complete'> & { events: TimelineEvent[] };
/** A correlation id, a message id, a delivered message, or the result of `publish` or `schedule`. */
export type TimelineRef = string | { readonly messageId: string };

/** See `Millrace.timeline`. */
export interface TimelineOptions {
  /** Needed if several tenants use the correlation id. `''` omits all tenants' branches. */
  readonly tenant?: string;
  /** Only their deliveries count. Default: all. */
  readonly subscriptions?: readonly string[];
  /** A reminder that is due later does not keep the timeline from ending. */
  readonly reminderSeconds?: number;
  /** Default: `all`. */
  readonly view?: 'all' | 'folded' | 'failed';
  readonly signal?: AbortSignal;
}

/** See `Millrace.waitForTimeline`. */
export interface TimelineWaitOptions extends Omit<TimelineOptions, 'view'> {
  /** The ended timeline must also have an event of this type in a topic, or pass this test. */
  readonly until?: string | ((timeline: Timeline) => boolean);
  /** Default: 30. */
  readonly timeoutSeconds?: number;
}

/** See `Millrace.timeline`. @param isWaiting an unfinished timeline needs only its first page */
export async function timeline(
  connection: Connection,
  of: TimelineRef,
  options: TimelineOptions,
  isWaiting = false,
): Promise<Timeline> {
  const { signal, subscriptions, view = 'all', ...rest } = known(options, ...OPTIONS, 'view');
  const params = { correlationId: typeof of === 'string' ? of : of?.messageId };
  requireThat(params.correlationId, 'Pass an id, or the result of publish.');
  const query = { ...rest, view, subscription: subscriptions?.join(), limit: 200 };
  const events: TimelineEvent[] = [];
  for (let cursor: string | undefined, ended = true; ;) {
    const page: Page = await request(connection, 'GET', PATH, {
      params,
      query: { ...query, cursor },
      signal,
    });
    const { data, nextCursor, complete, ...facts } = page;
    requireThat(
      facts.totals.events || !facts.otherTenants.length,
      `Several tenants use this correlation id. Name one: ${facts.otherTenants.join(', ')}.`,
    );
    events.push(...data);
    ended &&= facts.ended || !complete;
    if (!nextCursor || (isWaiting && !ended)) return { ...facts, ended, events };
    cursor = nextCursor;
  }
}

function reasonsOf({ ended, events, skippedTopics, unavailableModules, totals }: Timeline) {
  if (ended) return ['Nothing runs, but `until` is not met.'];
  return [
    totals.events
      ? `It has ${totals.events} events.`
      : "It has 0 events. Pass a correlation id or a message id, not an event's id or key.",
    ...[...skippedTopics, ...unavailableModules].map((name) => `${name} is unavailable.`),
    ...events.flatMap(({ type, state, position, at, deliveries }) =>
      state === 'delayed' && !position
        ? `${type} is scheduled for ${at}.`
        : deliveries
            .filter((each) => !each.finished)
            .map((each) => `${type} is ${each.state} in ${each.subscription.id}.`),
    ),
  ].slice(0, 6);
}

/** See `Millrace.waitForTimeline`. */
export async function waitForTimeline(
  connection: Connection,
  of: TimelineRef,
  options: TimelineWaitOptions,
): Promise<Timeline> {
  const {
    until,
    timeoutSeconds = 30,
    signal,
    ...rest
  } = known(options, ...OPTIONS, 'until', 'timeoutSeconds');
  requireThat(timeoutSeconds >= 0, 'timeoutSeconds must be 0 or more.');
  const isMet = (found: Timeline) =>
    typeof until === 'string'
      ? found.events.some(({ type, position }) => type === until && position)
      : !until || until(found);
  let last: Timeline | undefined;
  const timedOut = () => {
    const reasons = last ? reasonsOf(last) : ['Its search has not finished.'];
    return waitTimeout('timeline', timeoutSeconds, reasons, { problem: { timeline: last } });
  };
  const stop = new AbortController();
  const [began, ms] = [performance.now(), timeoutSeconds * 1000];
  const clear = after(ms + GRACE_MS, () => stop.abort(timedOut()));
  const cancel = onAbort(signal, () => stop.abort(signal!.reason));
  try {
    for (let round = 1; ; round += 1) {
      last = await timeline(connection, of, { ...rest, signal: stop.signal }, true);
      if (last.ended && isMet(last)) return last;
      if (performance.now() - began >= ms) throw timedOut();
      await sleep(Math.min(round * 50, 1_000), stop.signal);
    }
  } finally {
    clear();
    cancel();
  }
}
