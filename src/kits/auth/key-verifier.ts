import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { timingSafeEqual } from 'node:crypto';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { apiKeyPattern } from '#lib/config/key-format.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { bearerToken, hashOf } from './api-key.js';
import { KeyInvalid, KeyMissing, TooManyUnknownKeys } from './auth.errors.js';
import { hasExpired, requireUnexpired } from './expiry.js';
import { OpenTopics } from './open-topics.js';
import { ADMIN, principalOf, type Principal } from './principal.js';

/** Maximum number of different unknown keys that are looked up at the same time. */
const MAX_PENDING = 100;

/**
 * Limits the load of a flood of invalid keys: requests with the same key share one lookup, and the
 * number of concurrent lookups is limited.
 */
export class PendingLookups {
  private readonly pending = new Map<string, Promise<KeyState | undefined>>();

  constructor(
    private readonly find: (hash: string) => Promise<KeyState | undefined>,
    private readonly max = MAX_PENDING,
  ) {}

  /** @throws TooManyUnknownKeys */
  async lookup(hash: string): Promise<KeyState | undefined> {
    const shared = this.pending.get(hash);
    if (shared) return shared;
    if (this.pending.size >= this.max) throw new TooManyUnknownKeys();
    const lookup = this.find(hash).finally(() => this.pending.delete(hash));
    this.pending.set(hash, lookup);
    return lookup;
  }
}

/** Size of the cache of hashes, which saves hashing a busy publisher's key for every request. */
const MAX_CACHED_HASHES = 1_000;

/**
 * Checks API keys. Caches only hashes and looks up each key in the state table every time, so a
 * revocation takes effect as soon as this process has read it.
 */
@Injectable()
export class KeyVerifier {
  private readonly index: StateIndex<KeyState>;
  private readonly adminHash: Buffer;
  private readonly hashes = boundedMap<string>(MAX_CACHED_HASHES);
  private readonly principals = new WeakMap<KeyState, Principal>();
  private readonly pending: PendingLookups;

  constructor(
    @Inject(keysConfig.KEY) { adminKey }: ConfigType<typeof keysConfig>,
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly openTopics: OpenTopics,
  ) {
    this.index = keys.indexBy(({ hash }) => hash);
    this.adminHash = Buffer.from(hashOf(adminKey), 'hex');
    this.pending = new PendingLookups((hash) => this.index.lookup(hash));
  }

  /**
   * For hot paths: the principal of an Authorization header, if this process already has its key.
   * If undefined, call `verify`, because the key may be new, or have expired.
   */
  verifyNow(header: string | undefined): Principal | undefined {
    if (header === undefined) return undefined;
    const cached = this.hashes.get(header);
    const hash = cached ?? hashIn(header);
    if (hash === undefined) return undefined;
    const principal = this.holderOf(hash);
    if (principal === undefined || hasExpired(principal, this.clock)) return undefined;
    if (cached === undefined) this.hashes.set(header, hash);
    return principal;
  }

  /**
   * The principal of an Authorization header. For an unknown key, waits until this
   * process has all keys that exist at the time of the call.
   * @throws KeyMissing, KeyInvalid, KeyExpired, TooManyUnknownKeys
   */
  async verify(header: string | undefined): Promise<Principal> {
    const known = this.verifyNow(header);
    if (known) return known;
    if (bearerToken(header) === undefined) throw new KeyMissing();
    const hash = hashIn(header);
    return this.requireValid(hash === undefined ? undefined : await this.pending.lookup(hash));
  }

  /**
   * The present rights of a key whose holder was verified earlier, or by another process.
   * @throws KeyInvalid, KeyExpired, TransportUnavailable
   */
  async verifyUid(uid: string): Promise<Principal> {
    if (this.keys.get(uid) === undefined && !(await this.keys.caughtUp()))
      throw new TransportUnavailable('Kafka cannot confirm now whether the key exists.');
    return this.verifyUidNow(uid);
  }

  /** Like `verifyUid`, for a key that this process has seen. @throws KeyInvalid, KeyExpired */
  verifyUidNow(uid: string): Principal {
    return this.requireValid(this.keys.get(uid));
  }

  private requireValid(key: KeyState | undefined): Principal {
    if (!key) throw new KeyInvalid();
    const principal = this.principal(key);
    requireUnexpired(principal, this.clock);
    return principal;
  }

  private holderOf(hash: string): Principal | undefined {
    if (timingSafeEqual(Buffer.from(hash, 'hex'), this.adminHash)) return ADMIN;
    const key = this.index.get(hash);
    return key && this.principal(key);
  }

  private principal(key: KeyState): Principal {
    const principal = this.principals.getOrInsertComputed(key, () => principalOf(key));
    return this.openTopics.grantTo(principal);
  }
}

/** The hash of a header's key; undefined if the token does not have the format of a key. */
function hashIn(header: string | undefined): string | undefined {
  const token = bearerToken(header);
  return token !== undefined && apiKeyPattern.test(token) ? hashOf(token) : undefined;
}
