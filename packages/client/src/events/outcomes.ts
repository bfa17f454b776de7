interface InQueue {
  queue: string;
  /** The queue's topic. */
  topic: string;
  partition: number;
}

/** The data of the events `millrace.message.*` in an `outcomeTopic`. `id`, `source` and `type` are the job's. */
export type JobOutcome<Result = unknown> = InQueue &
  Record<'messageId' | 'id' | 'source' | 'type', string> & { offset: number; shortened?: true } & (
    | { state: 'delivered'; result?: Result; resultError?: string }
    | { state: 'dead'; error: { code: string; message: string } }
    | { state: 'cancelled' }
    | { state: 'superseded'; supersededByOffset: number }
  );

/** The data of `millrace.range.skipped`: the unfinished jobs in the range get no outcomes. */
export interface SkippedRange extends InQueue {
  state: 'skipped';
  reason:
    | 'purge'
    | 'seek'
    | 'expired'
    | 'truncated'
    | 'deleted'
    | 'unreadable'
    | 'withheld'
    | 'too-large';
  /** A tenant's queue gets only its own job's offset. `toOffset` is exclusive; `deleted` has none. */
  fromOffset?: number;
  toOffset?: number;
}

/** The data of any event in an `outcomeTopic`. */
export type QueueOutcome<Result = unknown> = JobOutcome<Result> | SkippedRange;
