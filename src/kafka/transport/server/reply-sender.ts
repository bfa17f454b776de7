import { setTimeout as pause } from 'node:timers/promises';
import type { OutgoingRecord } from '#kafka/client/event-log.js';
import { LogRecordTooLarge, LogRequestInvalid, LogTopicGone } from '#kafka/client/log.errors.js';
import { backOffMs } from '#lib/async/back-off.js';
import type { RecordSender } from '../connection/record-sender.js';
import { ReplyTooLarge } from '../transport.errors.js';
import { headerNames, recordHeaders } from '../wire/headers.js';
import { toErrorOnWire } from '../wire/wire-error.js';
import type { ReplyAddress } from './reply-addresses.js';
import { JsonReply } from './special-replies.js';

/** The result of a request, or its error. */
export type ReplyContent = { readonly result: unknown } | { readonly error: unknown };

const LONGEST_TRY_MS = 10_000;
const PART_BYTES = 512 * 1024;

/** Whether Kafka has refused a record. The log has already retried these errors several times. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof LogTopicGone ||
  error instanceof LogRequestInvalid ||
  error instanceof LogRecordTooLarge;

/** Sends replies in the format of Nest's Kafka client. */
export class ReplySender {
  constructor(private readonly sender: RecordSender) {}

  /**
   * Retries until the reply is sent, the deadline has passed or 10 s are over. It gives up at once
   * if the topic or partition does not exist, so others do not wait. An error replaces a reply that
   * is too large.
   * @returns false if it was replaced
   * @throws LogError, TransportUnavailable
   */
  async reply(address: ReplyAddress, outcome: ReplyContent, deadline: number): Promise<boolean> {
    try {
      await this.send(address, outcome, deadline);
      return true;
    } catch (error) {
      if (!(error instanceof LogRecordTooLarge)) throw error;
      await this.send(address, { error: new ReplyTooLarge() }, deadline);
      return false;
    }
  }

  private async send(
    address: ReplyAddress,
    outcome: ReplyContent,
    deadline: number,
  ): Promise<void> {
    const { topic, partition } = address;
    const until = Math.min(deadline, Date.now() + LONGEST_TRY_MS);
    const partitionBy = address.correlationId ?? Buffer.alloc(0);
    const whole = { key: null, partition, partitionBy, ...encode(address, outcome) };
    const records = address.joinsParts ? partsOf(whole) : [whole];
    for (let failures = 1; ; failures += 1) {
      try {
        await this.sender.send([{ topic, records }]);
        return;
      } catch (error) {
        const waitMs = backOffMs(failures);
        if (isRefusal(error) || Date.now() + waitMs >= until) throw error;
        await pause(waitMs);
      }
    }
  }
}

function partsOf(whole: OutgoingRecord): readonly OutgoingRecord[] {
  const { value, headers } = whole;
  if (value === null || value.length <= PART_BYTES) return [whole];
  const count = Math.ceil(value.length / PART_BYTES);
  return Array.from({ length: count }, (_, index) => ({
    ...whole,
    value: value.subarray(index * PART_BYTES, (index + 1) * PART_BYTES),
    headers: [...headers, ...recordHeaders({ [headerNames.part]: `${index}/${count}` })],
  }));
}

function encode(
  { correlationId }: ReplyAddress,
  outcome: ReplyContent,
): Pick<OutgoingRecord, 'headers' | 'value'> {
  const error = 'error' in outcome ? JSON.stringify(toErrorOnWire(outcome.error)) : undefined;
  const headers = [
    ...(correlationId ? [{ name: headerNames.correlationId, value: correlationId }] : []),
    ...recordHeaders({ [headerNames.disposed]: 'true', [headerNames.error]: error }),
  ];
  if ('error' in outcome) return { headers, value: null };
  const { result = null } = outcome;
  const value = result instanceof JsonReply ? result.json : Buffer.from(JSON.stringify(result));
  return { headers, value };
}
