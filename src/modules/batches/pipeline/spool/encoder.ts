import { Worker } from 'node:worker_threads';
import pLimit from 'p-limit';

import type { FileEncoding } from '#model/subscriptions/batch-settings.js';
import type { LocalFile } from '../../domain/ports.js';
import type { Encoded, Fit } from '../formats/format.js';

/** Adds the rows of one file to another as a block. Repeating a task does no harm. */
export interface EncoderTask extends FileEncoding, Fit {
  readonly rowsPath: string;
  readonly rowBytes: number;
  readonly path: string;
  readonly before: Encoded;
  /** Whether the footer follows. */
  readonly isLast: boolean;
}

/** A file after a task. */
export interface EncoderResult {
  readonly encoded: Encoded;
  /** The number of encoded rows beyond the promised ones. */
  readonly taken: number;
  /** Set after the last task. */
  readonly file?: LocalFile;
}

/** The thread's message. An error loses its code between threads, so the code is sent beside it. */
export type EncoderReply =
  | { readonly result: EncoderResult }
  | { readonly error: Error; readonly code?: string };

const IDLE_MS = 30_000;

/** A thread cannot run TypeScript, so tests of the sources use the built program too. */
const program = new URL(
  './encoder-thread.js',
  import.meta.url.replace(/\/src(\/modules\/batches\/pipeline\/spool\/encoder\.ts)$/, '/dist$1'),
);

/** Starts the thread of an encoder. */
export const startThread = (): Worker =>
  new Worker(program, { resourceLimits: { maxYoungGenerationSizeMb: 12 } });

/** Runs one task at a time in a thread, which exists only while there is work. */
export class Encoder {
  private readonly serially = pLimit(1);
  private thread: Worker | undefined;
  private idle: NodeJS.Timeout | undefined;
  private asking: { resolve(reply: EncoderReply): void; reject(error: unknown): void } | undefined;

  constructor(
    private readonly onCrash: (error: unknown) => void,
    private readonly start = startThread,
    private readonly idleMs = IDLE_MS,
  ) {}

  /**
   * If the thread crashes, a new one repeats the task once.
   * @throws the task's error, or the reason of `signal` if the task has not begun
   */
  run(task: EncoderTask, signal: AbortSignal): Promise<EncoderResult> {
    return this.serially(async () => {
      signal.throwIfAborted();
      const reply = await this.ask(task).catch(() => this.ask(task));
      if ('error' in reply) throw Object.assign(reply.error, { code: reply.code });
      return reply.result;
    });
  }

  /** Ends the thread after the waiting tasks. A later task starts a new one. */
  rest(): Promise<void> {
    return this.serially(async () => {
      clearTimeout(this.idle);
      const { thread } = this;
      this.thread = undefined;
      await thread?.terminate();
    });
  }

  private async ask(task: EncoderTask): Promise<EncoderReply> {
    clearTimeout(this.idle);
    const thread = (this.thread ??= this.watch(this.start()));
    thread.ref();
    const reply = await new Promise<EncoderReply>((resolve, reject) => {
      this.asking = { resolve, reject };
      thread.postMessage(task, []);
    });
    thread.unref();
    this.idle = setTimeout(() => void this.rest(), this.idleMs).unref();
    return reply;
  }

  private watch(thread: Worker): Worker {
    let cause: unknown;
    thread.on('message', (reply: EncoderReply) => this.asking?.resolve(reply));
    thread.on('error', (error) => (cause = error));
    return thread.on('exit', (code) => {
      if (this.thread !== thread) return;
      this.thread = undefined;
      cause ??= new Error(`The encoder's thread ended with code ${code}.`);
      this.onCrash(cause);
      this.asking?.reject(cause);
    });
  }
}
