import { Injectable } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyUses } from '#kits/auth/key-uses.js';
import { KeyVerifier, PendingLookups } from '#kits/auth/key-verifier.js';
import type { Principal } from '#kits/auth/principal.js';
import { secretAccessKeyOf } from '#kits/auth/secret-access-key.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { ownedBy, type Holder } from '#lib/quota/quota.js';
import type { KeyState } from '#model/access/key-state.js';
import { signingKeyOf, verifySignature, type Signature } from '../domain/signature.js';
import { SqsError } from '../domain/sqs.errors.js';

/** A key, prepared for the signatures of one day and region. */
export interface AccessKey {
  readonly uid: string;
  readonly holder: Holder;
  readonly scope: string;
  readonly signingKey: Buffer;
}

/** The API keys that have a secret access key. */
@Injectable()
export class AccessKeys {
  private readonly index: StateIndex<KeyState>;
  private readonly pending = new PendingLookups((id) => this.index.lookup(id));
  private readonly prepared = new WeakMap<KeyState, AccessKey>();

  constructor(
    private readonly cipher: Cipher,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
    private readonly verifier: KeyVerifier,
    private readonly uses: KeyUses,
  ) {
    this.index = keys.indexBy(({ id }) => id);
  }

  /** The key that a signature names. @throws SqsError, TooManyUnknownKeys, TransportUnavailable */
  async find({ accessKeyId, scope }: Signature): Promise<AccessKey> {
    const state = this.index.get(accessKeyId) ?? (await this.pending.lookup(accessKeyId));
    const known = state && this.prepared.get(state);
    if (known?.scope === scope) return known;
    const secret = state && secretAccessKeyOf(this.cipher, state);
    if (state === undefined || secret === undefined)
      throw new SqsError(
        'UnrecognizedClientException',
        'The security token included in the request is invalid. Use the accessKeyId of a key with "sqs": true.',
      );
    const holder = ownedBy(state.tenant, `key ${state.id}`);
    const key = { uid: state.uid, holder, scope, signingKey: signingKeyOf(secret, scope) };
    this.prepared.set(state, key);
    return key;
  }

  /** The caller of a request. @throws SqsError, KeyInvalid, KeyExpired */
  verify({ uid, signingKey }: AccessKey, signature: Signature, body: Buffer): Principal {
    verifySignature(signature, signingKey, body);
    const principal = this.verifier.verifyUidNow(uid);
    this.uses.note(uid);
    return principal;
  }
}
