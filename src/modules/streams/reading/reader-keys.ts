import { Inject, Injectable } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyUses } from '#kits/auth/key-uses.js';
import { OpenTopics } from '#kits/auth/open-topics.js';
import { seesSubscription, seesTopic } from '#kits/auth/permissions.js';
import { ADMIN, principalOf } from '#kits/auth/principal.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { Reader } from './reader.js';
import { TopicReader } from './topic-reader.js';

/** Checks the keys of open readers, which send no further request at which a key could be refused. */
@Injectable()
export class ReaderKeys {
  constructor(
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly uses: KeyUses,
    private readonly openTopics: OpenTopics,
  ) {}

  /** @returns a function that stops listening */
  onRevoked(listener: (keyUid: string) => void): () => void {
    return this.keys.onChange((uid, key) => {
      if (key === undefined) listener(uid);
    });
  }

  isRevoked(keyUid: string): boolean {
    return keyUid !== ADMIN.keyUid && this.keys.get(keyUid) === undefined;
  }

  /**
   * Ends the readers whose key has expired or has lost their topic. The other keys are in use, even
   * without a new request.
   */
  check(readers: Iterable<Reader | TopicReader>): void {
    const now = this.clock.now().getTime();
    for (const reader of readers) {
      const key = this.keys.get(reader.keyUid);
      if (key === undefined) continue;
      if (key.expiresAt !== undefined && Date.parse(key.expiresAt) <= now) reader.end('expired');
      else if (key.tenant !== null && !this.mayStillRead(key, reader)) reader.end('revoked');
      else this.uses.note(key.uid);
    }
  }

  private mayStillRead(key: KeyState, reader: Reader | TopicReader): boolean {
    const principal = this.openTopics.grantTo(principalOf(key));
    if (reader instanceof TopicReader) return seesTopic(principal, reader.topicName);
    return seesSubscription(principal, reader.subscription);
  }
}
