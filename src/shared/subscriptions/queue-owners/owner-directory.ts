import { Logger } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import { errorClass } from '#common/errors/millrace-error.js';
import { callOwner, type OwnerCall } from '#kafka/contracts/queues.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { RemoteError } from '#kafka/transport/transport.errors.js';

/** A planned hand-over takes up to two heartbeats of the group. */
const WAIT_FOR_OWNER_MS = 8_000;
const SEARCH_AGAIN_MS = 250;
const TRY_AGAIN_MS = 25;

/** The process that owns the queue does not respond, or another one takes over. */
export class OwnerUnavailable extends errorClass('QUEUES.OWNER_UNAVAILABLE', 'unavailable') {
  constructor(options?: ErrorOptions) {
    super('No process serves this queue at present. Try again.', {}, options);
  }
}

/** Sends a call to one process, and returns its reply. @throws OwnerUnavailable, RemoteError */
export type SendCall = <Reply>(call: OwnerCall) => Promise<Reply>;

/** The queues that the calling module owns in this process. */
export interface LocalOwners<Owner> {
  readonly processId: string;
  local(queueUid: string): Owner | undefined;
}

/** Finds the process that owns a queue, over Kafka, and follows the queue to its next owner. */
export class OwnerDirectory<Owner> {
  private readonly logger = new Logger(OwnerDirectory.name);
  private readonly remotes = new Map<string, Owner>();
  private readonly searched = new Set<string>();
  private ending = false;

  /** @param ownerFor creates the object that stands for a process that was found */
  constructor(
    private readonly client: Pick<RequestClient, 'request'>,
    private readonly ownerFor: (send: SendCall) => Owner,
    private readonly own?: LocalOwners<Owner>,
  ) {}

  /** Whether this process is shutting down. */
  get isEnding(): boolean {
    return this.ending;
  }

  /** From now on, no call waits for an owner. */
  end(): void {
    this.ending = true;
  }

  /** Call this when a queue is deleted. */
  forget(queueUid: string): void {
    this.remotes.delete(queueUid);
  }

  /**
   * Runs `work` with the queue's owner. If that throws OwnerUnavailable, runs it with the next one.
   * @throws OwnerUnavailable after 8 s, and the other errors of `work`
   */
  async with<Result>(queueUid: string, work: (owner: Owner) => Promise<Result>): Promise<Result> {
    const until = performance.now() + WAIT_FOR_OWNER_MS;
    for (;;) {
      const owner = this.own?.local(queueUid) ?? this.remotes.get(queueUid);
      try {
        if (owner !== undefined) return await work(owner);
      } catch (error) {
        if (!(error instanceof OwnerUnavailable)) throw error;
      }
      if (this.ending || performance.now() > until) throw new OwnerUnavailable();
      if (owner === undefined) void this.search(queueUid);
      await pause(TRY_AGAIN_MS);
    }
  }

  /** Asks all processes who owns a queue. Nobody replies while it has no owner. */
  private async search(subscriptionUid: string): Promise<void> {
    if (this.searched.has(subscriptionUid)) return;
    this.searched.add(subscriptionUid);
    setTimeout(() => this.searched.delete(subscriptionUid), SEARCH_AGAIN_MS).unref();
    try {
      const found = await this.client.request(callOwner, {
        subscriptionUid,
        processId: null,
        call: { name: 'find' },
      });
      if (found === this.own?.processId || this.remotes.has(subscriptionUid)) return;
      this.remotes.set(subscriptionUid, this.remote(subscriptionUid, found as string));
    } catch (error) {
      this.logger.debug(`No owner of ${subscriptionUid} was found: ${String(error)}`);
    }
  }

  private remote(subscriptionUid: string, processId: string): Owner {
    const owner = this.ownerFor(async <Reply>(call: OwnerCall) => {
      try {
        return (await this.client.request(callOwner, {
          subscriptionUid,
          processId,
          call,
        })) as Reply;
      } catch (cause) {
        const lost = new OwnerUnavailable({ cause });
        if (cause instanceof RemoteError && cause.code !== lost.code) throw cause;
        if (this.remotes.get(subscriptionUid) === owner) this.remotes.delete(subscriptionUid);
        throw lost;
      }
    });
    return owner;
  }
}
