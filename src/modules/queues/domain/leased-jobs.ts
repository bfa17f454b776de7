/** Writes jobs into a response. Payloads keep their exact bytes. */
import { createHash } from 'node:crypto';

import type { LoggedEvent } from '#engine/runtime/ports.js';
import { attachedEventOf } from '#kits/publishing/attached-events.js';
import { CLOSE_BRACE, COMMA, OPEN_BRACE } from '#lib/json/json-bytes.js';
import { Fragment, JsonWriter } from '#lib/json/json-writer.js';
import type { Demand, Hold, LeasedJob, LeasedOffsets } from '#model/deliveries/lease-shapes.js';
import { withoutData } from '#model/events/codec/event-view.js';
import { writeEnvelope } from '#model/events/event-envelope.js';
import { markOf } from '#model/events/message-id.js';
import { headersNamed } from '#model/events/record-headers.js';
import { flowOf } from '#model/subscriptions/flow-settings.js';
import type {
  SubscriptionState,
  SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';
import { writtenHeaders } from '#model/topics/attribute-sources.js';
import type { LeasedRun } from '../leasing/runtime/lane-leases.js';
import type { Receipts } from './receipt.js';
import { MAX_RESPONSE_BYTES, ReceiveResponse } from './receive-response.js';

const AS_SENT = { singleLine: false } as const;
const APART = { isApart: true } as const;
const RECEIPT_START = new Fragment('"receipt":"');
const TIMESTAMP = new Fragment('"record":{"timestamp":');
const KEY = new Fragment(',"key":');
const VALUE = new Fragment(',"value":');
const HEADERS = new Fragment(',"headers":[');

/** The settings of a queue that decide how its jobs are written. */
export interface JobFormat extends Pick<SubscriptionState, 'uid' | 'topic' | 'recordHeaders'> {
  /** Whether the queue has `payload: 'record'`. */
  readonly hasRecord: boolean;
}

/** The format of a queue's jobs. */
export function formatOf(queue: SubscriptionState): JobFormat {
  const { uid, topic, recordHeaders } = queue;
  const hasRecord = queue.kind === 'queue' && queue.settings.payload === 'record';
  return { uid, topic, recordHeaders, hasRecord };
}

/** A job that another instance has written, except for its lease. */
export interface WrittenJob extends Pick<LoggedEvent, 'offset' | 'messageId' | 'timestamp'> {
  /** The members of its JSON object. */
  readonly json: string;
}

/** Jobs under one lease. */
export interface JobRun extends Omit<LeasedRun, 'events'> {
  readonly events: readonly (LoggedEvent | WrittenJob)[];
}

/** The jobs for a worker. */
export interface LeasedJobs {
  readonly count: number;
  /** Whether the worker may go on with other jobs before these are settled. */
  readonly mayPrefetch?: true;
  /** Whether callers wait for the results of the queue's jobs, so that no ack should be delayed. */
  readonly isAwaited?: boolean;
  /** Their leases, without marks. */
  readonly leases: readonly LeasedOffsets[];
  readonly response: ReceiveResponse;
}

/** The result for a worker if no job is ready. */
export const noJobs = (): LeasedJobs => ({ count: 0, leases: [], response: new ReceiveResponse() });

/**
 * How many bytes of records to lease for a response. A quarter is left for the jobs' other members,
 * and base64 needs four bytes for three. A job that does not fit must be released and read again.
 */
export const recordBytesFor = ({ hasRecord }: JobFormat, { maxBytes, isBinary }: Demand): number =>
  Math.ceil(maxBytes * 0.75 * (hasRecord && !isBinary ? 0.75 : 1));

/** The settings that a peek shows if they are set, because a worker may not read the definition. */
function workerSettings({ kind, settings }: SubscriptionState): object {
  if (kind !== 'queue') return {};
  const shown = { ...flowOf(settings), resultSeconds: settings.resultSeconds };
  return Object.fromEntries(Object.entries(shown).filter(([, value]) => value != null));
}

/** The members that say why a response has no jobs. */
export function whyEmpty(status: SubscriptionStatus, hold: Hold | null): object {
  if (status !== 'active') return { status };
  const stalled = hold?.stalledSince == null ? undefined : 'stalled';
  return { status: stalled, reason: hold?.reason, message: hold?.message };
}

/**
 * Writes the first jobs that fit into `maxBytes`, and at least one.
 * @returns as `surplus` the leases of the others, which no receipt covers
 */
export function leasedJobs(
  format: JobFormat,
  runs: readonly JobRun[],
  receipts: Receipts,
  { maxBytes, isBinary }: Pick<Demand, 'maxBytes' | 'isBinary'>,
): LeasedJobs & { readonly surplus: readonly LeasedOffsets[] } {
  const response = new ReceiveResponse(isBinary);
  const start = response.extent;
  let count = writeRuns(response, format, runs, receipts, maxBytes);
  let [given, surplus] = splitAt(runs, count);
  for (let isWhole = surplus.length === 0; !isWhole;) {
    // The receipts so far also cover offsets that the worker does not get. New ones may be longer.
    response.truncate(start);
    const fitting = writeRuns(response, format, given, receipts, maxBytes);
    isWhole = fitting === count;
    count = fitting;
    [given, surplus] = splitAt(runs, count);
  }
  const mayPrefetch = given.every((run) => run.mayPrefetch) || undefined;
  return {
    count,
    mayPrefetch,
    response,
    leases: given.map(offsetsOf),
    surplus: surplus.map(offsetsOf),
  };
}

/** The jobs of a run as objects, for another module. */
export function jobsOfRun(queueUid: string, run: LeasedRun, receipts: Receipts): LeasedJob[] {
  const { name, events, isKept, deliveryCount } = run;
  const writeReceipt = receipts.writer(queueUid, name, offsetsOf(run).offsets);
  const writer = new JsonWriter();
  for (const event of events) {
    writeReceipt(writer, event.offset, markOf(event), isKept ? -1 : event.timestamp);
    writer.ascii(' ');
  }
  const written = writer.take().toString('latin1').split(' ');
  return events.map(({ event, offset, timestamp }, index) => {
    const encoding = event.data?.kind === 'bytes' ? 'base64' : 'utf8';
    return {
      receipt: written[index]!,
      deliveryCount,
      firstDeliveredAt: run.firstDeliveredAt[index]!,
      timestamp,
      partition: name.partition,
      offset,
      attributes: attachedEventOf(event).attributes,
      data: event.data?.bytes.toString(encoding),
      encoding,
    };
  });
}

/** Writes a job as JSON, without a lease. */
export function writtenJob(format: JobFormat, event: LoggedEvent, partition: number): WrittenJob {
  const { offset, messageId, timestamp } = event;
  const response = new ReceiveResponse();
  const start = response.length;
  writeEventOf(response, format, event, partition);
  return { offset, messageId, timestamp, json: response.json.take().toString('utf8', start) };
}

/** The client computes the same. It has only 16 bits, so that it says little about the literals. */
function digestOf(filter: object): number {
  const canonical = JSON.stringify(filter, (_, value) =>
    value && typeof value === 'object' && !Array.isArray(value)
      ? Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1))
      : value,
  );
  return createHash('sha256').update(canonical).digest().readUInt16BE();
}

/** The response with the first of these jobs that fit, and at least one. */
export function peekedList(queue: SubscriptionState, jobs: readonly string[]): string {
  const response = new ReceiveResponse();
  let bytes = response.length;
  const fitting = jobs.filter(
    (each, at) => (bytes += Buffer.byteLength(each) + 1) <= MAX_RESPONSE_BYTES || at === 0,
  );
  response.json.text(fitting.join(','));
  const filter = queue.filters.at(-1)?.filter;
  const filterDigest = filter ? digestOf(filter) : undefined;
  return response
    .end({ topic: queue.topic, filterDigest, ...workerSettings(queue) })
    .json.toString();
}

/** @returns how many jobs fit */
function writeRuns(
  response: ReceiveResponse,
  format: JobFormat,
  runs: readonly JobRun[],
  receipts: Receipts,
  maxBytes: number,
): number {
  const { json } = response;
  let count = 0;
  for (const run of runs) {
    const { name, events, isKept, deliveryCount, firstDeliveredAt } = run;
    const writeReceipt = receipts.writer(format.uid, name, offsetsOf(run).offsets);
    const members = Buffer.from(`",${leaseMembers(run)}`);
    for (let at = 0; at < events.length; at += 1) {
      const event = events[at]!;
      const before = response.extent;
      if (count > 0) json.byte(COMMA);
      json.byte(OPEN_BRACE);
      json.fragment(RECEIPT_START);
      writeReceipt(json, event.offset, markOf(event), isKept ? -1 : event.timestamp);
      json.raw(members);
      if (deliveryCount > 1)
        json.ascii(`"firstDeliveredAt":"${new Date(firstDeliveredAt[at]!).toISOString()}",`);
      if ('json' in event) json.text(event.json);
      else writeEventOf(response, format, event, name.partition);
      json.byte(CLOSE_BRACE);
      if (count > 0 && response.length > maxBytes) {
        response.truncate(before);
        return count;
      }
      count += 1;
    }
  }
  return count;
}

function leaseMembers(run: JobRun): string {
  const { endsAt, leaseMs, deliveryCount, isLast, progress, alone } = run;
  const until = new Date(endsAt).toISOString();
  let members = `"deliveryCount":${deliveryCount},"leaseExpiresAt":"${until}","leaseSeconds":${leaseMs / 1_000},`;
  if (run.name.follows) members += '"follows":true,';
  if (isLast) members += '"lastDelivery":true,';
  if (progress !== undefined) members += `"progress":${progress},`;
  return alone ? `${members}"alone":true,` : members;
}

/** Writes the member `record`, and a comma. */
function writeRecord(response: ReceiveResponse, logged: LoggedEvent): void {
  const { json } = response;
  json.fragment(TIMESTAMP);
  json.integer(logged.timestamp);
  json.fragment(KEY);
  response.bytes(logged.key);
  json.fragment(VALUE);
  response.bytes(logged.value);
  json.fragment(HEADERS);
  for (const [at, { name, value, isNull }] of writtenHeaders(logged.headers).entries()) {
    json.ascii(at > 0 ? ',[' : '[');
    json.string(name);
    json.byte(COMMA);
    response.bytes(isNull ? null : value);
    json.ascii(']');
  }
  json.ascii(']},');
}

/** Writes the members of a job that do not depend on its lease. */
function writeEventOf(
  response: ReceiveResponse,
  { topic, recordHeaders, hasRecord }: JobFormat,
  logged: LoggedEvent,
  partition: number,
): void {
  const { offset, messageId } = logged;
  if (hasRecord) writeRecord(response, logged);
  const event = hasRecord ? withoutData(logged.event) : logged.event;
  const { data } = event;
  const isApart = data && response.prefersApart(data.length) && data.kind === 'json';
  const headers = headersNamed(logged, recordHeaders);
  const position = { topic, partition, offset, headers, messageId };
  writeEnvelope(response.json, event, position, isApart ? APART : AS_SENT);
  if (!isApart) return;
  response.json.ascii(',"dataLength":');
  response.bytes(data.bytes);
}

type Run = Pick<LeasedRun, 'firstDeliveredAt'> & { readonly events: readonly unknown[] };

/** The runs of the first `count` events, and those of the rest. */
export function splitAt<Each extends Run>(runs: readonly Each[], count: number): [Each[], Each[]] {
  const [first, rest]: [Each[], Each[]] = [[], []];
  let left = count;
  for (const run of runs) {
    const { events } = run;
    if (left >= events.length) first.push(run);
    else if (left <= 0) rest.push(run);
    else {
      first.push(partOf(run, 0, left));
      rest.push(partOf(run, left));
    }
    left -= events.length;
  }
  return [first, rest];
}

const partOf = <Each extends Run>(run: Each, from: number, to?: number): Each => ({
  ...run,
  events: run.events.slice(from, to),
  firstDeliveredAt: run.firstDeliveredAt.slice(from, to),
});

/** A run's lease, without marks. */
export function offsetsOf({ name, events }: JobRun): LeasedOffsets {
  return { lease: name, offsets: events.map(({ offset }) => offset), marks: [] };
}
