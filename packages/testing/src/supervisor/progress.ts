import { setTimeout as sleep } from 'node:timers/promises';

import { entriesOf, type Session } from '../../../cli/src/session.js';
import type { WaitOptions } from '../options.js';
import { unpublishedIn } from './databases.js';
import { withHighestRates } from './rates.js';
import type { ResetProxy } from './reset-proxy.js';
import { unfinishedOf, type Unfinished } from './unfinished.js';

const POLL_MS = 25;
const WAIT_SECONDS = 1;
const SHOWN_LINES = 20;
const IDS_PER_RETRY = 1_000;

/**
 * One call of `idle` or `makeDue`. docs/design/tests.md#the-test-kit says why it cannot return
 * early.
 */
export class Progress {
  private readonly began = performance.now();
  private readonly options: WaitOptions & { readonly timeoutSeconds: number };

  /** @param databases the URLs of the databases that may have an outbox */
  constructor(
    private readonly session: Session,
    private readonly proxy: ResetProxy,
    private readonly databases: readonly string[],
    { timeoutSeconds = 30, subscriptions, outbox, ...others }: WaitOptions,
  ) {
    const [unknown] = Object.keys(others);
    if (unknown) throw new Error(`Use timeoutSeconds, subscriptions or outbox, not "${unknown}".`);
    if (!(timeoutSeconds > 0)) throw new Error('Set timeoutSeconds above 0.');
    this.options = { timeoutSeconds, subscriptions, outbox };
  }

  /** See `TestMillrace.idle`. */
  async idle(): Promise<void> {
    let flushedAt: string | undefined;
    for (;;) {
      const { found, ends } = await this.survey();
      if (found.length === 0) return;
      if (ends !== flushedAt && found.every(({ needs }) => needs === 'flush')) {
        flushedAt = ends;
        for (const params of found.map(({ subscription }) => ({ id: subscription! })))
          await this.session.request('POST', '/v1/subscriptions/{id}/flush', { params });
      }
      await Promise.all([this.pause(found), this.nextEnd(found)]);
    }
  }

  /** No survey can find Millrace idle before this event ends, so it waits for that. */
  private async nextEnd(found: readonly Unfinished[]): Promise<void> {
    const { event, subscription } = found.findLast((each) => each.event) ?? {};
    if (!event) return;
    const leftSeconds = this.options.timeoutSeconds - (performance.now() - this.began) / 1000;
    const options = {
      subscriptions: [subscription!],
      timeoutSeconds: Math.max(0, Math.min(leftSeconds, WAIT_SECONDS)),
      signal: this.session.signal,
    };
    await this.session.client.waitFor(event, options).catch((error) => {
      // The next survey shows what has become of the event or its subscription.
      if (error.code !== 'CLIENT.WAIT_TIMEOUT' && error.status !== 404) throw error;
    });
  }

  /** See `TestMillrace.makeDue`. */
  async makeDue(): Promise<void> {
    // A starting worker may still create its queue, with a rate limit.
    for (let found = this.starting(); found.length > 0; found = this.starting())
      await this.pause(found);
    const { subscriptions } = await this.snapshot();
    await withHighestRates(this.session, subscriptions, () => this.endWaits());
  }

  private starting(): Unfinished[] {
    return this.proxy
      .comingQueues()
      .filter((id) => this.options.subscriptions?.includes(id) ?? true)
      .map((id) => ({ text: `queue "${id}": its worker is starting.` }));
  }

  private async endWaits(): Promise<void> {
    let { found } = await this.survey();
    // Right after a publish, the attempt that the test wants repeated has not failed yet.
    for (; found.some(({ needs }) => !needs); { found } = await this.survey())
      await this.pause(found);
    const scheduled = await this.scheduled();
    const timed = found.filter(({ needs }) => needs === 'time');
    for (const id of new Set(timed.map(({ subscription }) => subscription!)))
      await this.retry(id, timed);
    for (const { topic, id, source, tenant } of scheduled)
      await this.session
        .request('PATCH', '/v1/topics/{topic}/scheduled-events/{id}', {
          params: { topic, id },
          query: { source, tenant: tenant ?? undefined },
          body: { delaySeconds: 0 },
        })
        .catch((error) => {
          // Its time has come meanwhile, or a handler has cancelled it.
          if (error.code !== 'SCHEDULER.TOO_LATE' && error.status !== 404) throw error;
        });
  }

  /** Waits for the attempts, because a further request would only join a running operation. */
  private async retry(id: string, timed: readonly Unfinished[]): Promise<void> {
    const { request } = this.session;
    const ids = timed.flatMap((each) => (each.subscription === id && each.messageId) || []);
    do {
      const body = {
        state: 'retrying',
        ids: ids.length > 0 ? ids.splice(0, IDS_PER_RETRY) : undefined,
      } as const;
      let retry = await request('POST', '/v1/subscriptions/{id}/retry', {
        params: { id },
        body,
      });
      while ('id' in retry && retry.status !== 'done') {
        await this.pause([{ text: `"${id}": events are due. Does a handler run, and return?` }]);
        retry = await request('GET', '/v1/operations/{id}', { params: { id: retry.id } });
      }
    } while (ids.length > 0);
  }

  /** The order matters: a handler can hand work to an outbox or the scheduler, and they to a topic. */
  private async survey(): Promise<{ found: Unfinished[]; ends: string }> {
    const found = this.starting();
    if (found.length > 0) return { found, ends: '' };
    const { subscriptions, ends } = await this.snapshot();
    for (const each of subscriptions) found.push(...(await unfinishedOf(this.session, each)));
    for (const url of this.databases.concat(this.options.outbox ?? []))
      found.push(...(await unpublishedIn(url)));
    for (const { type, id, publishAt } of await this.scheduled())
      if (Date.parse(publishAt) <= Date.now())
        found.push({ text: `scheduler: ${type} "${id}" is due, but not published yet.` });
    if (found.every(({ needs }) => needs) && ends !== (await this.snapshot()).ends)
      found.push({ text: 'New events keep arriving.' });
    return { found, ends };
  }

  /** The chosen subscriptions, and a text that changes with them and with each of their events. */
  private async snapshot() {
    const { request } = this.session;
    const all = await entriesOf((query) => request('GET', '/v1/subscriptions', { query }));
    const ids = this.options.subscriptions ?? all.map(({ id }) => id);
    const missing = ids.find((id) => !all.some((each) => each.id === id));
    if (missing !== undefined) throw new Error(`There is no subscription "${missing}".`);
    const subscriptions = all.filter(({ id, status }) => ids.includes(id) && status !== 'broken');
    const ends: unknown[] = subscriptions.map(({ uid }) => uid);
    for (const topic of new Set(subscriptions.flatMap((each) => each.currentTopics ?? each.topic)))
      ends.push(await request('GET', '/v1/topics/{topic}/offsets', { params: { topic } }));
    return { subscriptions, ends: JSON.stringify(ends) };
  }

  /** The scheduled events that wait or are being published, earliest first. */
  private async scheduled() {
    const { request } = this.session;
    const topics = await entriesOf((query) => request('GET', '/v1/topics', { query }));
    const lists = topics.map(({ name: topic }) =>
      entriesOf((page) =>
        request('GET', '/v1/topics/{topic}/scheduled-events', {
          params: { topic },
          query: { ...page, status: 'waiting' },
        }),
      ),
    );
    return (await Promise.all(lists)).flat().sort((a, b) => a.publishAt.localeCompare(b.publishAt));
  }

  /** @throws what is unfinished, if the time is over */
  private async pause(found: readonly Unfinished[]): Promise<void> {
    const { timeoutSeconds } = this.options;
    const waitedMs = performance.now() - this.began;
    if (waitedMs < timeoutSeconds * 1000) return sleep(POLL_MS + waitedMs / 20);
    const lines = found.slice(0, SHOWN_LINES).map(({ text }) => text.trim());
    if (found.length > SHOWN_LINES) lines.push(`and ${found.length - SHOWN_LINES} more`);
    throw new Error([`Millrace still has work after ${timeoutSeconds} s:`, ...lines].join('\n- '));
  }
}
