import { backOffMs } from '#common/async/back-off.js';
import { groupBy } from '#common/collections/group-by.js';
import type { ReportedIncident } from '#kafka/contracts/incidents.contracts.js';
import { fromKept, type KeptEvent, type Refusal } from './scheduled-event.js';

/** An event whose time has come. */
export interface DueEvent extends KeptEvent {
  readonly seq: number;
  /** Its deduplication key. */
  readonly uid: string;
  readonly lane: string;
  readonly topicUid: string | null;
  readonly scheduleUid: string | null;
  readonly scheduleId: string | null;
  /** Whether an earlier batch had it. */
  readonly isRepeat: boolean;
  /** When it was taken. */
  readonly lateSeconds: number;
}

/** Due events of one topic, in the order in which they go out, and their lanes. */
export interface Batch {
  readonly topic: string;
  readonly lanes: readonly { readonly lane: string; readonly failures: number }[];
  readonly events: readonly DueEvent[];
}

/** The events of a batch, by their outcome. */
export interface Outcomes {
  readonly published: readonly DueEvent[];
  /** They would be refused again. */
  readonly refused: readonly (DueEvent & { readonly error: Refusal })[];
  /** They may be in the topic, and must be sent again. */
  readonly undecided: readonly DueEvent[];
  /** They wait, because their tenant has used up its rate. */
  readonly limited: readonly DueEvent[];
}

/** Numbers of a lane's events, and their size. */
export interface LaneCounts {
  readonly lane: string;
  readonly waiting: number;
  readonly failed: number;
  readonly bytes: number;
}

/** By how much the counts of a lane change. */
export interface LaneChange extends LaneCounts {
  /** Set at the end of a batch: how many batches in a row have left events undecided. */
  readonly failures?: number;
  /** Set at the end of a batch: the pause before the next. */
  readonly pauseMs?: number;
}

const MAX_MESSAGE_LENGTH = 1_000;
/** A tenant can save up one second of its rate, so this pause loses none of it. */
const LIMITED_PAUSE_MS = 500;

/** A message may quote the event's data, and Postgres stores neither NUL nor half a character. */
export function refusalOf({ code, message }: Refusal, { isRepeat }: DueEvent): Refusal {
  const text = Buffer.from(message.slice(0, MAX_MESSAGE_LENGTH)).toString().replaceAll('\0', ' ');
  return { code, message: isRepeat ? `${text} An interrupted try may have published it.` : text };
}

/**
 * How a batch changes its lanes. A lane with undecided events backs off. One over its rate only pauses.
 * @param removed the rows that were deleted, because their events are published
 */
export function laneChanges(
  { lanes }: Batch,
  { refused, undecided, limited }: Outcomes,
  removed: readonly LaneCounts[],
): LaneChange[] {
  const removedOf = new Map(removed.map((counts) => [counts.lane, counts]));
  const refusedOf = groupBy(refused, ({ lane }) => lane);
  const stuck = new Set(undecided.map(({ lane }) => lane));
  const paced = new Set(limited.map(({ lane }) => lane));
  return lanes.map(({ lane, failures: before }) => {
    const { waiting = 0, failed = 0, bytes = 0 } = removedOf.get(lane) ?? {};
    const refusals = refusedOf.get(lane)?.length ?? 0;
    const failures = stuck.has(lane) ? before + 1 : 0;
    const pauseMs = Math.max(
      failures === 0 ? 0 : backOffMs(failures),
      paced.has(lane) ? LIMITED_PAUSE_MS : 0,
    );
    return {
      lane,
      waiting: -waiting - refusals,
      failed: refusals - failed,
      bytes: -bytes,
      failures,
      pauseMs,
    };
  });
}

/** One incident for each tenant and schedule whose events were refused. */
export function incidentsOf(topic: string, { refused }: Outcomes, at: Date): ReportedIncident[] {
  const groups = groupBy(refused, ({ lane, scheduleUid }) => `${lane} ${scheduleUid}`);
  return [...groups.values()].map(([first]) => {
    const { scheduleUid, scheduleId, topicUid, lane, error } = first!;
    const { id, tenant = null } = fromKept(first!);
    const facts = { at: at.toISOString(), topic, tenant, reason: error.code };
    return scheduleUid === null
      ? { ...facts, type: 'scheduled-event.failed', uid: topicUid ?? lane, id }
      : { ...facts, type: 'schedule.failed', uid: scheduleUid, id: scheduleId ?? id };
  });
}
