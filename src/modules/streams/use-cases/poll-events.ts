import { Inject, Injectable, Logger, type OnModuleDestroy } from '@nestjs/common';

import { KeyExpired, KeyInvalid, TokenInvalid } from '#kits/auth/auth.errors.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import {
  SubscriptionBroken,
  SubscriptionNotFound,
} from '#kits/subscriptions/subscription.errors.js';
import { cursorOf, type Cursor } from '../domain/cursor.js';
import { PollSession, type PolledItems } from '../reading/poll-session.js';
import type { PullOptions } from '../reading/reader-items.js';
import { Readers } from '../reading/readers.js';
import { STREAM_LIMITS, type StreamLimits } from '../reading/stream-limits.js';
import { OpenReader, type ReadFrom } from './open-reader.js';

type PollFrom = Omit<ReadFrom, 'resume'>;

/** Performs one long poll. The cursor of the last response continues the same reader. */
@Injectable()
export class PollEvents implements OnModuleDestroy {
  private readonly logger = new Logger('PollEvents');
  private readonly sessions = new Map<string, PollSession>();

  constructor(
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    private readonly directory: SubscriptionDirectory,
    private readonly openReader: OpenReader,
    private readonly readers: Readers,
  ) {}

  /**
   * @throws the errors of OpenReader; KeyInvalid, KeyExpired or TokenInvalid if the key or the
   * token ends during the poll
   */
  async execute(
    principal: Principal,
    id: string,
    where: PollFrom,
    options: PullOptions,
  ): Promise<PolledItems> {
    if (principal.grant !== undefined) return this.watch(principal, id, where, options);
    const subscription = await this.directory.requireVisible(principal, id);
    const cursor =
      where.cursor === undefined ? undefined : cursorOf(subscription.uid, where.cursor);
    const known = this.sessionOf(principal, cursor);
    const session =
      known ?? (await this.open(principal, id, { resume: where.cursor, from: where.from }));
    if (known === undefined) this.sessions.set(session.reader.id, session);
    const polled = await session.poll(known && cursor, options);
    this.requireAlive(principal, id, session, polled);
    return polled;
  }

  onModuleDestroy(): void {
    for (const session of this.sessions.values()) session.stop();
    this.sessions.clear();
  }

  /** A watcher keeps nothing between two polls, so each poll opens its own reader. */
  private async watch(
    principal: Principal,
    id: string,
    where: PollFrom,
    options: PullOptions,
  ): Promise<PolledItems> {
    const session = await this.open(principal, id, where);
    try {
      const polled = await session.poll(undefined, options);
      this.requireAlive(principal, id, session, polled);
      return polled;
    } finally {
      this.close(session);
    }
  }

  /** A reader ends with the key that opened it. So a client with a new key gets a new reader. */
  private sessionOf({ keyUid }: Principal, cursor: Cursor | undefined): PollSession | undefined {
    const session = cursor && this.sessions.get(cursor.readerId);
    if (session === undefined || session.reader.keyUid !== keyUid) return undefined;
    return session.reader.ended === undefined ? session : undefined;
  }

  private async open(principal: Principal, id: string, where: ReadFrom): Promise<PollSession> {
    const reader = await this.openReader.execute(principal, id, where);
    return new PollSession(reader, this.limits.pollIdleMs, (left) => this.close(left));
  }

  private close(session: PollSession): void {
    const { reader } = session;
    if (this.sessions.get(reader.id) === session) this.sessions.delete(reader.id);
    session.stop();
    this.readers.stop(reader).catch((error: unknown) => {
      this.logger.warn(`Reader ${reader.id} cannot be stopped yet: ${String(error)}`);
    });
  }

  private requireAlive(
    { grant, keyExpiresAt }: Principal,
    id: string,
    session: PollSession,
    polled: PolledItems,
  ): void {
    if (polled.ended === undefined) return;
    this.close(session);
    if (polled.events.length > 0) return;
    if (polled.ended === 'deleted') throw new SubscriptionNotFound(id, 'stream');
    if (polled.ended === 'broken')
      throw new SubscriptionBroken(id, session.reader.subscription.reason);
    if (polled.ended === 'revoked') throw new KeyInvalid();
    if (polled.ended === 'expired')
      throw grant === undefined && keyExpiresAt ? new KeyExpired(keyExpiresAt) : new TokenInvalid();
  }
}
