import { Logger } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';
import type { OutgoingRecord } from '#kafka/client/event-log.js';
import { LogRecordTooLarge } from '#kafka/client/log.errors.js';
import { backOffMs } from '#lib/async/back-off.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { InternalTopics } from '../connection/internal-topics.js';
import type { RecordSender } from '../connection/record-sender.js';
import type { ConsumedRecord } from '../server/consumed-record.js';
import { toErrorOnWire } from '../wire/wire-error.js';
import { toDeadLetterHeaders } from './dead-letter-headers.js';

const NO_KEY = Buffer.alloc(0);
/** Every event of Millrace fits into the topic. Only compressed ones of others may be larger. */
const KEPT_BYTES = 1_500_000;

const sizeOf = ({ key, value, rawHeaders }: ConsumedRecord): number =>
  rawHeaders.reduce(
    (sum, header) => sum + Buffer.byteLength(header.name) + header.value.length,
    (key?.length ?? 0) + (value?.length ?? 0),
  );

/** Keeps only the position of an event that is too large. The event is still there. */
const emptied = (record: ConsumedRecord): ConsumedRecord => ({
  ...record,
  key: null,
  value: null,
  rawHeaders: [],
});

/** Writes events that a module gives up to its dead-letter topic. */
export class DeadLetterWriter {
  private readonly logger = new Logger(DeadLetterWriter.name);

  constructor(
    private readonly topic: string,
    private readonly module: string,
    private readonly topics: InternalTopics,
    private readonly sender: RecordSender,
  ) {}

  /**
   * Retries until Kafka has stored the dead letter, or until `signal` aborts (rejects). The event's
   * offset moves only afterwards: a crash in between causes two dead letters with the same id,
   * never none. If the event is too large for the topic, the dead letter contains only its position.
   */
  async write(
    record: ConsumedRecord,
    contract: string,
    error: unknown,
    attempts: number,
    signal: AbortSignal,
  ): Promise<void> {
    const reason = { ...toErrorOnWire(error), message: messageOf(error) };
    this.logger.error(
      `${this.module} gives up on an event of ${contract} after ${attempts} attempts: ${reason.message}`,
    );
    const letterOf = (content: ConsumedRecord): OutgoingRecord => ({
      key: content.key,
      value: content.value,
      headers: toDeadLetterHeaders(content, contract, reason, attempts),
      partition: 0,
      partitionBy: NO_KEY,
    });
    let letter = letterOf(sizeOf(record) > KEPT_BYTES ? emptied(record) : record);
    for (let failures = 1; ; failures += 1) {
      try {
        await this.topics.ensure(new Map([[this.topic, 'dead-letters']]));
        await this.sender.send([{ topic: this.topic, records: [letter] }]);
        return;
      } catch (failure) {
        if (failure instanceof LogRecordTooLarge) letter = letterOf(emptied(record));
        this.topics.forget([this.topic]);
        this.logger.warn(`A dead letter cannot be written yet: ${String(failure)}`);
        await pause(backOffMs(failures), undefined, { signal });
      }
    }
  }
}
