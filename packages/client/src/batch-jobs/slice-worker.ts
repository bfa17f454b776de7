import { messageOf, MillraceError } from '../errors.js';
import type { Message } from '../events/events.js';
import type { Connection } from '../http/connection.js';
import type { Schemas } from '../http/handle.js';
import { BATCH_JOB } from '../http/paths.js';
import { stringify } from '../json.js';
import { abortable, after, onAbort, sleep } from '../signals.js';
import { settlementFor } from '../work/failure.js';

type Slice = Schemas['SliceView'];
type Page = Readonly<{ events: Message[]; nextOffset: number; done: boolean }>;

/**
 * Processes one page of a slice, and returns the slice's new result: JSON of up to 16 KiB.
 * @param result what it has returned for the slice's previous page; undefined for the first
 * @param context `signal` aborts at a stop, when the page's time is up, or when the slice is lost
 */
export type PageHandler<Result, Item = Message> = (
  messages: Item[],
  result: Result | undefined,
  context: { readonly signal: AbortSignal },
) => Result | Promise<Result>;

/** How one process works on a batch job. */
export interface SliceOptions {
  /** The most events in a page, up to 10,000. Each page ends with a checkpoint. Default: 1,000. */
  readonly pageEvents?: number;
  /** How long the handler may take for one page before its slice fails. Default: 900. */
  readonly timeoutSeconds?: number;
}

const CLAIM_EVERY_MS = 500;
/** After these, the next claim says how the job goes on. */
const LOST: readonly unknown[] = ['BATCH_JOBS.LEASE_LOST', 'BATCH_JOBS.CANCELLED'];

const isLost = (error: unknown): boolean => LOST.includes((error as MillraceError)?.code);

/** Claims the slices of a batch job, and runs a handler over their pages. */
export class SliceWorker<Result> {
  /** The first error with which it has failed a slice. */
  failure: unknown;

  constructor(
    private readonly connection: Connection,
    private readonly job: Pick<Schemas['BatchJobView'], 'id' | 'leaseSeconds'>,
    private readonly handler: PageHandler<Result>,
    private readonly options: SliceOptions,
    private readonly stopping: AbortSignal,
  ) {}

  /** Works on one slice at a time. @returns the job's status at its end, or at the stop */
  async work(): Promise<Schemas['ClaimView']['status']> {
    while (!this.stopping.aborted) {
      const { status, lease, slice } = await this.post<Schemas['ClaimView']>('claim', {});
      if (status !== 'running') return status;
      // Others hold the remaining slices, but their leases may run out.
      if (!lease || !slice) await sleep(CLAIM_EVERY_MS, this.stopping);
      else
        await this.hold(lease, slice).catch((error: unknown) => {
          if (!isLost(error)) throw error;
          this.connection.logger.warn(`The batch job "${this.job.id}": ${messageOf(error)}`);
        });
    }
    return 'running';
  }

  /** Renews a slice's lease until it has completed, failed or released the slice. */
  private async hold(lease: string, slice: Slice): Promise<void> {
    const held = new AbortController();
    const cancel = onAbort(this.stopping, () => held.abort(this.stopping.reason));
    const ended = new AbortController();
    const renewing = this.renew(lease, ended.signal).catch((error: unknown) => held.abort(error));
    try {
      await this.process(lease, slice, held);
    } catch (error) {
      if (this.stopping.aborted) return void (await this.post('release', { lease }));
      this.failure ??= error;
      const { reason } = settlementFor(error) as { reason?: string };
      // If the lease is lost, this throws too.
      await this.post('fail', { lease, error: reason });
    } finally {
      cancel();
      ended.abort();
      await renewing;
    }
  }

  private async process(lease: string, slice: Slice, held: AbortController): Promise<void> {
    const { signal } = held;
    const query = { lease, limit: this.options.pageEvents };
    const read = { path: `${BATCH_JOB}/events`, params: { id: this.job.id }, query, signal };
    for (let saved = slice; saved.status === 'leased';) {
      const { events, nextOffset, done } = await this.connection.retrying<Page>(read);
      // The handler always gets the stored result, so that it sees the same with and without a crash.
      const before = (saved.result ?? undefined) as Result | undefined;
      const result = events.length > 0 ? await this.handle(events, before, held) : undefined;
      saved = done
        ? await this.post('complete', { lease, result })
        : await this.post('progress', { lease, nextOffset, result });
    }
  }

  private async handle(events: Message[], result: Result | undefined, held: AbortController) {
    const { timeoutSeconds = 900 } = this.options;
    const limit = new AbortController();
    const cancel = after(timeoutSeconds * 1000, () => {
      const message = `The handler took more than ${timeoutSeconds} s for a page.`;
      limit.abort(new MillraceError('CLIENT.HANDLER_TIMEOUT', message));
      held.abort(limit.signal.reason);
    });
    try {
      const returned = this.handler(events, result, { signal: held.signal });
      return await abortable(Promise.resolve(returned), limit.signal);
    } finally {
      cancel();
    }
  }

  private async renew(lease: string, ended: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(((this.job.leaseSeconds ?? 60) * 1000) / 3, ended);
      if (ended.aborted) return;
      await this.post('progress', { lease }, ended);
    }
  }

  /** A stop ends the retries, but breaks off no request: a checkpoint or a lease would be lost. */
  private post<Reply = Slice>(verb: string, body: object, signal?: AbortSignal): Promise<Reply> {
    const path = `${BATCH_JOB}/${verb}`;
    const call = { method: 'POST', path, params: { id: this.job.id }, signal, timeoutMs: 10_000 };
    const mayRepeat = (): boolean => !this.stopping.aborted;
    return this.connection.retrying({ ...call, body: stringify(body) }, mayRepeat);
  }
}
