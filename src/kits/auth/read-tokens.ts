import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { TokenInvalid } from './auth.errors.js';
import type { Principal, ReadGrant } from './principal.js';
import { SignedTokens } from './signed-tokens.js';

const KIND = { name: 'millrace.read-tokens.v1', prefix: 'mrt_' };

/**
 * Short-lived tokens for clients that cannot send a key, such as a browser's EventSource. A token
 * never has more rights than its key, and ends with it.
 */
@Injectable()
export class ReadTokens {
  private readonly tokens: SignedTokens;

  constructor(
    @Inject(keysConfig.KEY) secrets: ConfigType<typeof keysConfig>,
    @Inject(CLOCK) clock: Clock,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
  ) {
    this.tokens = new SignedTokens(KIND, secrets, clock, keys);
  }

  /** Creates a token that needs no escaping in a URL. */
  issue({ keyUid, subscriptionUid, message, expiresAt }: ReadGrant): string {
    const part = message ? `.${message.partition}.${message.offset}.${message.messageId}` : '';
    return this.tokens.issue(keyUid, subscriptionUid + part, expiresAt);
  }

  /**
   * The principal of the token's key, limited to reading one stream, or one message of a queue.
   * @throws TokenInvalid, TransportUnavailable
   */
  async verify(token: unknown): Promise<Principal> {
    const content = await this.tokens.read(token);
    if (content === undefined) throw new TokenInvalid();
    const { holder, subjectUid, expiresAt } = content;
    const [subscriptionUid = '', partition, offset, messageId] = subjectUid.split('.');
    const message = messageId
      ? { partition: Number(partition), offset: Number(offset), messageId }
      : undefined;
    const grant = { keyUid: holder.keyUid, subscriptionUid, message, expiresAt };
    return { ...holder, scopes: new Set(['consume']), grant };
  }
}
