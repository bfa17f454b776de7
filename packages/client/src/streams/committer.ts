import { messageOf, MillraceError } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { STREAM } from '../http/paths.js';
import { sleep, within } from '../signals.js';

const COMMIT_EVERY_MS = 500;
const LAST_COMMIT_MS = 5_000;

/** Commits the newest handled cursor of a stream in the background. */
export class Committer {
  readonly #connection: Connection;
  readonly #id: string;
  /** Whether partitions of the present assignment have gone to another reader, or were moved. */
  outdated = false;
  /** The error that stopped the commits. */
  failure: unknown;
  #handled: string | undefined;
  #committed: string | undefined;
  #assignments = 0;
  #running: Promise<void> | undefined;
  #finished: Promise<void> | undefined;
  readonly #leaving = new AbortController();
  readonly #limit = new AbortController();

  constructor(connection: Connection, id: string) {
    this.#connection = connection;
    this.#id = id;
  }

  /** Notes that the reader got partitions. Rejections of earlier cursors say nothing about them. */
  assigned(): void {
    this.#assignments += 1;
    this.outdated = false;
  }

  /** Notes that everything up to the cursor is handled. */
  advance(cursor: string): void {
    if (this.#finished) return;
    this.#handled = cursor;
    this.#running ??= this.#run().catch((error) => void (this.failure = error));
  }

  /** Commits at once. It only warns if that fails, since an error would hide the loop's own. */
  finish(): Promise<void> {
    return (this.#finished ??= this.#commitLast());
  }

  async #commitLast(): Promise<void> {
    this.#leaving.abort();
    if (this.#running) await within(LAST_COMMIT_MS, this.#limit, this.#running);
    if (this.failure)
      this.#connection.logger.warn(
        `The last commit of "${this.#id}" failed, so events may come again: ${messageOf(this.failure)}`,
      );
  }

  async #run(): Promise<void> {
    let failures = 0;
    do {
      await sleep(COMMIT_EVERY_MS, this.#leaving.signal);
      try {
        await this.#commit();
        failures = 0;
      } catch (error) {
        await this.#connection.backOff(error, ++failures, this.#limit.signal);
      }
    } while (this.#handled !== this.#committed);
    this.#running = undefined;
  }

  async #commit(): Promise<void> {
    const cursor = this.#handled;
    const assignments = this.#assignments;
    if (cursor === this.#committed) return;
    try {
      await this.#connection.attempt({
        method: 'POST',
        path: `${STREAM}/commit`,
        params: { id: this.#id },
        body: JSON.stringify({ cursor }),
        signal: this.#limit.signal,
      });
    } catch (error) {
      if (!(error instanceof MillraceError && error.code === 'STREAMS.LEASE_LOST')) throw error;
      this.outdated = assignments === this.#assignments;
    }
    this.#committed = cursor;
  }
}
