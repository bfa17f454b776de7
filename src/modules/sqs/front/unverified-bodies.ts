import type { Readable } from 'node:stream';

import { readBody, type BodyFault } from '#lib/http/read-body.js';
import { GrowingHold, type Holder, type Quota } from '#lib/quota/quota.js';
import type { Clock } from '#lib/time/clock.js';
import { MAX_MESSAGE_BYTES } from '../domain/queue-attributes.js';

/** JSON may spend six bytes on each byte of a message. */
export const MAX_BODY_BYTES = 7 * MAX_MESSAGE_BYTES;
/** Such a body costs about as much as its connection does, so no quota counts it. */
export const SMALL_BODY_BYTES = 16_384;
const BODY_WITHIN_MS = 30_000;
const SLOW_AFTER_MS = 1_000;
const UNVERIFIED = 'unverified SQS requests';

/**
 * Reads bodies, whose signature cannot be verified before their end. They share one part of the
 * memory, by the key that they name. When a key's share is full, its slow ones lose their connection.
 */
export class UnverifiedBodies {
  /** The large ones, oldest first. */
  private readonly arriving = new Map<
    Readable,
    { held: GrowingHold; since: number; name: string }
  >();

  /** @param memory in bytes */
  constructor(
    private readonly memory: Quota,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Never rejects. @param named the key that the request names */
  async read(stream: Readable, named: Holder): Promise<Buffer | BodyFault> {
    const admits = (bytes: number) =>
      bytes <= SMALL_BODY_BYTES || this.admits(stream, named, bytes);
    const body = await readBody(stream, {
      maxBytes: MAX_BODY_BYTES,
      withinMs: BODY_WITHIN_MS,
      admits,
    });
    this.forget(stream);
    return body;
  }

  private admits(stream: Readable, named: Holder, bytes: number): boolean {
    const now = this.clock.monotonicMs();
    const own = this.arriving.getOrInsertComputed(stream, () => ({
      held: new GrowingHold(this.memory, [UNVERIFIED, ...named]),
      since: now,
      name: named.join(),
    }));
    for (const [oldest, { since, name }] of this.arriving) {
      if (name !== own.name) continue;
      if (own.held.growTo(bytes)) return true;
      if (oldest === stream || now - since < SLOW_AFTER_MS) break;
      this.forget(oldest);
      oldest.destroy();
    }
    return false;
  }

  private forget(stream: Readable): void {
    this.arriving.get(stream)?.held.release();
    this.arriving.delete(stream);
  }
}
