import { createHmac, timingSafeEqual } from 'node:crypto';

import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { keyRingOf } from '#lib/encryption/key-ring.js';
import type { Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { hashOf } from './api-key.js';
import { ADMIN, principalOf, type Principal } from './principal.js';

/** A kind of token. Each kind has its own secret, so a token of one kind is invalid as another. */
export interface TokenKind {
  /** Part of the secret: a change invalidates all tokens of the kind. */
  readonly name: string;
  /** Marks the tokens for people and for tools that search for leaked secrets. */
  readonly prefix: string;
}

/** The content of a valid token. */
export interface TokenContent {
  /** The key that issued the token. */
  readonly holder: Principal;
  /** Words after dots can name a part of the subject. */
  readonly subjectUid: string;
  readonly expiresAt: Date;
}

/** Prefix, uid of the key, uid of the subject, expiry in milliseconds (base 36), signature. */
const TOKEN =
  /^[a-z]+_(admin|[0-9a-f-]{36})~([0-9a-f-]{36}[\w.]{0,64})~([0-9a-z]{1,11})~([\w-]{43})$/;

/**
 * Short-lived tokens that stand for a key without containing it. All processes of an installation
 * share the signing secret, so none of them stores tokens. A token ends with its key, and with a
 * restore, which may have undone its use or its key's revocation (ADR 169).
 */
export class SignedTokens {
  private readonly secrets: readonly Buffer[];
  private readonly keys: StateIndex<KeyState>;

  constructor(
    private readonly kind: TokenKind,
    private readonly settings: KeySettings,
    private readonly clock: Clock,
    keys: StateTable<KeyState>,
  ) {
    // The admin key cannot be revoked. Instead, changing it invalidates all tokens.
    const label = `${kind.name} ${hashOf(settings.adminKey)}`;
    this.secrets = keyRingOf(settings).map((key) => sign(key, label));
    this.keys = keys.indexBy(({ uid }) => uid);
  }

  /** Short public texts that differ between installations: one for each key of the ring. */
  get fingerprints(): readonly string[] {
    return this.secrets.map((secret) => sign(secret, 'fingerprint').toString('hex', 0, 4));
  }

  /** Creates a token that needs no escaping in a URL or a cookie. */
  issue(keyUid: string, subjectUid: string, expiresAt: Date): string {
    const text = `${this.kind.prefix}${keyUid}~${subjectUid}~${expiresAt.getTime().toString(36)}`;
    return `${text}~${this.signatureOf(this.secrets[0]!, text).toString('base64url')}`;
  }

  /**
   * The content of a token; undefined if it is malformed, forged, expired or revoked.
   * @throws TransportUnavailable
   */
  async read(token: unknown): Promise<TokenContent | undefined> {
    if (typeof token !== 'string') return undefined;
    const [, keyUid, subjectUid, expiry, signature] = TOKEN.exec(token) ?? [];
    if (signature === undefined) return undefined;
    const [text, given] = [
      token.slice(0, -signature.length - 1),
      Buffer.from(signature, 'base64url'),
    ];
    if (!this.secrets.some((secret) => timingSafeEqual(this.signatureOf(secret, text), given)))
      return undefined;
    const expiresAt = new Date(Number.parseInt(expiry!, 36));
    if (expiresAt <= this.clock.now()) return undefined;
    const holder = await this.holderOf(keyUid!);
    return holder && { holder, subjectUid: subjectUid!, expiresAt };
  }

  private signatureOf(secret: Buffer, text: string): Buffer {
    return sign(secret, (this.settings.tokenSalt?.() ?? '') + text);
  }

  private async holderOf(keyUid: string): Promise<Principal | undefined> {
    if (keyUid === ADMIN.keyUid) return ADMIN;
    const key = await this.keys.lookup(keyUid);
    return key && !key.isSuspended ? principalOf(key) : undefined;
  }
}

const sign = (secret: Buffer, text: string): Buffer =>
  createHmac('sha256', secret).update(text).digest();
