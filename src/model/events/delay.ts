import { isTimestamp } from '#lib/time/timestamp.js';
import type { CloudEvent } from './cloud-event.js';

/** The longest time for which a queue holds back a job: 7 days. */
const MAX_DELAY_SECONDS = 604_800;

const SECONDS = /^-?\d+(\.\d+)?$/;

/** A job that is due must be able to wait this long for a worker. */
const TIME_TO_RUN_SECONDS = 86_400;

/** The longest wait of a job whose event Kafka keeps for so long. It leaves a day, or half. */
export const longestDelayWithin = (seconds: number): number =>
  Math.floor(Math.max(seconds / 2, seconds - TIME_TO_RUN_SECONDS));

/**
 * Why a queue cannot hold back a job for this long; undefined: it can.
 * @param retentionSeconds of the topic; negative: for ever; undefined: unknown
 * @returns the end of a sentence that begins with the name of the delay
 */
export function delayProblem(
  seconds: number,
  retentionSeconds: number | undefined,
): string | undefined {
  if (seconds > MAX_DELAY_SECONDS) return `may be at most ${MAX_DELAY_SECONDS} (7 days).`;
  if (retentionSeconds === undefined || retentionSeconds < 0) return undefined;
  const most = longestDelayWithin(retentionSeconds);
  if (seconds <= most) return undefined;
  return `is ${seconds}, but the topic keeps events for only ${retentionSeconds} s, and a job that is due needs time to run. Shorten the delay to ${most} s, or raise the topic's retentionSeconds.`;
}

const SCHEDULE_INSTEAD =
  'To wait longer, call schedule(), or POST /v1/topics/{topic}/scheduled-events.';

/** Unix milliseconds; NaN: the event has no valid `runat`. */
const runAtOf = ({ extensions: { runat } }: CloudEvent): number =>
  typeof runat === 'string' && isTimestamp(runat) ? Date.parse(runat) : NaN;

/**
 * Why an event cannot be published with its `runat`; undefined: it can. Queues ignore such a value,
 * because any producer may have written a header of that name into Kafka.
 */
export function runAtProblem(event: CloudEvent): string | undefined {
  const { runat, delayseconds } = event.extensions;
  if (runat === undefined) return undefined;
  if (delayseconds !== undefined) return 'Set either `runAt` or `delaySeconds`.';
  if (!Number.isNaN(runAtOf(event))) return undefined;
  return '`runAt` must be a time with its zone, such as 2027-03-01T09:00:00Z.';
}

/**
 * The delay that an event asks for with its extension `delayseconds` or `runat`.
 * @param since returns when the delay begins, in Unix milliseconds
 * @returns seconds; undefined: it has none; text: a sentence that says why it cannot be obeyed
 */
export function ownDelayOf(
  event: CloudEvent,
  retentionSeconds: number | undefined,
  since: () => number,
): number | string | undefined {
  const value = event.extensions['delayseconds'];
  if (value === undefined) {
    const runAt = runAtOf(event);
    if (Number.isNaN(runAt)) return undefined;
    return checked(
      'The time until `runAt`',
      Math.max(0, runAt - since()) / 1_000,
      retentionSeconds,
    );
  }
  // A delay that a caller has computed from a time may have passed already, like a `runat`.
  if (SECONDS.test(String(value)))
    return checked('`delaySeconds`', Math.max(0, Number(value)), retentionSeconds);
  return '`delaySeconds` must be a number of seconds without a unit, such as 3600.';
}

function checked(name: string, seconds: number, retentionSeconds: number | undefined) {
  const problem = delayProblem(seconds, retentionSeconds);
  return problem === undefined ? seconds : `${name} ${problem} ${SCHEDULE_INSTEAD}`;
}
