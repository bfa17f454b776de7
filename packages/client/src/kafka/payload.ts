import { sleep } from '../signals.js';
import type { RecordField } from '../work/binary-jobs.js';
import type { QueueMessage, WorkContext } from '../work/handler.js';
import type { WorkOptions } from '../work/options.js';
import type { Task } from '../work/runner.js';
import type { KafkaMessage, MessagePayload } from './session.js';

/** The job behind a record of a topic that has a queue. */
export interface QueuedRecord {
  /** Where this attempt comes from. A healthy partition reads Kafka itself. */
  readonly source: 'kafka' | 'queue';
  /** The job, with its `id`, its `attempts` and `lastDelivery`. From Kafka, its `receipt` is empty. */
  readonly job: Omit<QueueMessage, 'record'>;
  /** The job's `signal`, `stopping` and `progress`. */
  readonly work: WorkContext;
}

/** The job hangs on `heartbeat`, because wrappers pass that on, and loggers do not print it. */
const JOB = Symbol.for('millrace.job');
type Heartbeat = MessagePayload['heartbeat'] & { [JOB]?: QueuedRecord };
type HeaderValue = Buffer | null;

/** A handler that calls `heartbeat` this long after its last pause may have been computing. */
const BUSY_MS = 50;
/** It then pauses for this share of that time, so that requests can be sent and answered. */
const PAUSE_SHARE = 0.02;
const LONGEST_PAUSE_MS = 20;

/** Returns the job behind the payload of `eachMessage`, or undefined if its topic has no queue. */
export const jobOf = (payload: Pick<MessagePayload, 'heartbeat'>): QueuedRecord | undefined =>
  (payload.heartbeat as Heartbeat | undefined)?.[JOB];

/** The bytes of a job's key, value or header. */
export const bytesOf = (field: RecordField): Buffer | null =>
  typeof field === 'string' ? Buffer.from(field, 'base64') : field;

/** A job's record as kafkajs returns it, with a list for a repeated header. */
export function messageOf({ record, offset }: QueueMessage): MessagePayload['message'] {
  const headers = new Map<string, HeaderValue | HeaderValue[]>();
  for (const [name, field] of record!.headers) {
    const earlier = headers.get(name);
    headers.set(name, earlier === undefined ? bytesOf(field) : [earlier, bytesOf(field)].flat());
  }
  return {
    magicByte: 2,
    attributes: 0,
    timestamp: String(record!.timestamp),
    offset: String(offset),
    key: bytesOf(record!.key),
    value: bytesOf(record!.value),
    headers: Object.fromEntries(headers),
    isControlRecord: false,
  } as MessagePayload['message'];
}

/** A handler may change its message, and a retry needs the original. */
export const copyOf = (record: KafkaMessage): KafkaMessage => ({
  ...record,
  ...(record.headers && { headers: { ...record.headers } }),
});

/** The `heartbeat` for a job, on which `jobOf` finds that job. */
export function heartbeatFor(queued: QueuedRecord, task: Task, options: WorkOptions): Heartbeat {
  const heartbeat: Heartbeat = heartbeatOf(() => queued.work.signal, task, options);
  heartbeat[JOB] = queued;
  return heartbeat;
}

/**
 * The `heartbeat` for a call. It sends nothing itself, but lets the client send its own, and renews
 * the default timeout. As in kafkajs, it rejects once the record is no longer the handler's, which
 * ends a loop that calls it.
 */
export function heartbeatOf(
  signalOf: () => AbortSignal,
  task: Task,
  { timeoutSeconds }: WorkOptions,
): MessagePayload['heartbeat'] {
  let pausedAt = task.deadline - task.timeoutSeconds * 1000;
  const pause = async (): Promise<void> => {
    const now = performance.now();
    if (timeoutSeconds === undefined) task.deadline = now + task.timeoutSeconds * 1000;
    if (!(now - pausedAt < BUSY_MS)) {
      await sleep(Math.min((now - pausedAt) * PAUSE_SHARE, LONGEST_PAUSE_MS) || 0);
      pausedAt = performance.now();
    }
    signalOf().throwIfAborted();
  };
  return () => {
    const beat = pause();
    // A call that nobody awaits must not end the process. The attempt's failure is logged already.
    void Promise.allSettled([beat]);
    return beat;
  };
}
