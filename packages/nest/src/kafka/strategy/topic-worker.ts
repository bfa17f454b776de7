import {
  MillraceError,
  type Millrace,
  type QueueSettings,
  type RunningWorker,
  type WorkHandler,
  type WorkOptions,
} from '@millrace/client';
import type { LoggerService } from '@nestjs/common';

import { explain } from '../../errors.js';
import { keepWorking } from '../../workers/keep-working.js';

/** The queue of one topic, and the worker that this process runs on it. */
export class TopicWorker {
  private readonly stopping = new AbortController();
  private worker: RunningWorker | undefined;
  private running: Promise<void> | undefined;
  private isPrepared = false;

  constructor(
    private readonly millrace: Millrace,
    private readonly id: string,
    private readonly settings: QueueSettings,
    private readonly options: WorkOptions,
    private readonly handler: WorkHandler,
    private readonly logger: LoggerService,
  ) {}

  /** Creates the queue if it is missing. @throws MillraceError if Millrace refuses, or an option is wrong */
  async prepare(seconds: number): Promise<void> {
    const limit = AbortSignal.timeout(Math.ceil(seconds * 1000));
    try {
      // A worker that is stopped from the start only checks its options.
      await this.work(AbortSignal.abort());
      await this.ensure(limit);
    } catch (error) {
      if (error === limit.reason)
        return this.logger.warn(
          `The queue "${this.id}" waits for Millrace, which has not confirmed it within ${seconds} s.`,
        );
      if (!(error instanceof MillraceError)) throw error;
      const hint = error.code === 'LOG.TOPIC_EXISTS' ? ' Or set adoptTopics: true.' : '';
      const message = `The handlers of ${this.settings.topic} cannot start: ${explain(error)}${hint}`;
      throw new MillraceError(error.code, message, error);
    }
  }

  start(): void {
    const { signal } = this.stopping;
    this.running ??= keepWorking(
      `The queue "${this.id}"`,
      this.logger,
      signal,
      async (hasFailed) => {
        if (hasFailed || !this.isPrepared) await this.ensure(signal);
        await (this.worker = this.work(signal));
      },
    );
  }

  /** Takes no further job, and resolves when the running ones have ended. Never rejects. */
  async close(graceSeconds: number): Promise<void> {
    this.stopping.abort();
    // `keepWorking` logs the worker's error.
    await Promise.allSettled([this.worker?.close({ graceSeconds })]);
    await this.running;
  }

  /** It creates the queue only once: one that came back after its deletion would repeat records. */
  private async ensure(signal: AbortSignal): Promise<void> {
    if (!this.isPrepared) await this.millrace.queue(this.id, this.settings).ensure({ signal });
    const params = { id: this.id };
    const { warning } = await this.millrace.request('POST', '/v1/subscriptions/{id}/compare', {
      params,
      body: { queue: { payload: 'record' } },
      retry: true,
      signal,
    });
    // Without their records, all jobs would fail until they are dead.
    if (warning) throw new MillraceError('CLIENT.QUEUE_CONFLICT', warning);
    // It needs the same rights as a worker, and leases nothing.
    const request = { params, query: { limit: 1 }, signal };
    const seen = await this.millrace.request('GET', '/v1/queues/{id}/peek', request);
    if (seen.warning) this.logger.warn(`The queue "${this.id}" is paused. ${seen.warning}`);
    this.isPrepared = true;
  }

  private work(signal: AbortSignal): RunningWorker {
    return this.millrace.work(this.id, this.handler, {
      ...this.options,
      signal,
      // Nest's filter logs the stack.
      onError: (error, { id, attempts }) =>
        this.logger.warn(`Attempt ${attempts} of ${id} in "${this.id}" failed: ${explain(error)}`),
      onStall: ({ message }) => this.logger.warn(`The queue "${this.id}" is stalled. ${message}`),
    });
  }
}
