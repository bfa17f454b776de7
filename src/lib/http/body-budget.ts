import type { IncomingMessage } from 'node:http';

import { GrowingHold, type Holder, type Quota } from '#lib/quota/quota.js';
import { TooManyBodies } from './request-errors.js';

const tooMany = (): TooManyBodies =>
  new TooManyBodies('Too many large bodies are in progress. Try again in a second.');

/**
 * Limits the memory of large request bodies. A body with a declared length reserves its memory
 * before it is read, so it never fails halfway for lack of memory. Other bodies are counted while
 * they arrive.
 */
export class BodyBudget {
  /** @param quota in bytes */
  constructor(private readonly quota: Quota) {}

  /**
   * Reserves memory for a body.
   * @param limitBytes the route's limit; a larger body reserves nothing, because the route rejects it
   * @returns a function that releases the memory; call it once, after the request
   * @throws TooManyBodies
   */
  admit(body: IncomingMessage, holder: Holder, limitBytes: number): () => void {
    const length = body.headers['content-length'];
    if (length === undefined) return this.count(body, holder);
    if (Number(length) > limitBytes) return () => undefined;
    const release = this.quota.take(holder, Number(length));
    if (release === undefined) throw tooMany();
    return release;
  }

  private count(body: IncomingMessage, holder: Holder): () => void {
    const held = new GrowingHold(this.quota, holder);
    const onData = ({ length }: Buffer): void => {
      if (held.growTo(held.amount + length)) return;
      body.off('data', onData);
      // The reader of the body gets this error and responds. `destroy` would prevent a response.
      body.emit('error', tooMany());
    };
    // Without the pause, the listener would start the body before its reader is attached.
    body.pause();
    body.on('data', onData);
    return () => {
      body.off('data', onData);
      held.release();
    };
  }
}
