import { sleep } from '#lib/async/wait.js';
import { newUid } from '#lib/entities/ids.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { Clock } from '#lib/time/clock.js';

/** What a queue of reports needs. */
export interface ReportQueueOptions {
  readonly clock: Clock;
  /** The limit of the waiting reports' text. */
  readonly maxLength: number;
  readonly retryMs: number;
  /** Sends a report's JSON. After a rejection, Kafka may have stored it or not. */
  send(text: string): Promise<void>;
  onDropped(): void;
  warn(message: string): void;
}

interface Waiting {
  readonly sequence: number;
  readonly at: number;
  readonly body: string;
  readonly nextBy: number | undefined;
}

/**
 * Sends the reports of a process one at a time, and repeats each until Kafka has it. So a sequence
 * number that does not rise marks a duplicate. A full queue drops its oldest reports.
 */
export class ReportQueue {
  private readonly reporter = newUid();
  private readonly waiting: Waiting[] = [];
  private readonly closed = new AbortController();
  private length = 0;
  private sequence = 0;
  private droppedAt: number | undefined;
  private sending: Promise<void> | undefined;

  constructor(private readonly options: ReportQueueOptions) {}

  /** @param body see `reportBodies`; the other parameters are fields of the report */
  add(at: number, body: string, nextBy?: number): void {
    this.waiting.push({ sequence: (this.sequence += 1), at, body, nextBy });
    this.length += body.length;
    while (this.length > this.options.maxLength && this.waiting.length > 1) {
      this.removeOldest();
      this.droppedAt = this.options.clock.now().getTime();
      this.options.onDropped();
    }
    this.sending ??= this.sendAll();
  }

  /** Sends the waiting reports, up to the first failure. Never rejects. */
  async close(): Promise<void> {
    this.closed.abort();
    await this.sending;
  }

  private removeOldest(): void {
    this.length -= this.waiting.shift()!.body.length;
  }

  private async sendAll(): Promise<void> {
    const { options, closed, waiting } = this;
    for (let next, failures = 0; (next = waiting[0]);) {
      try {
        await options.send(this.textOf(next));
        if (waiting[0] === next) this.removeOldest();
        failures = 0;
      } catch (error) {
        if (failures++ === 0) options.warn(`Attempts cannot be reported now: ${messageOf(error)}`);
        if (closed.signal.aborted) break;
        await sleep(options.retryMs, closed.signal);
      }
    }
    this.sending = undefined;
  }

  private textOf({ sequence, at, body, nextBy }: Waiting): string {
    const { reporter, droppedAt } = this;
    return `${JSON.stringify({ reporter, sequence, at, droppedAt, nextBy }).slice(0, -1)},${body}}`;
  }
}
