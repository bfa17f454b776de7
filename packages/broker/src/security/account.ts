import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { ScramMechanism } from './mechanism.js';
import type { Peer } from './peer.js';
import {
  deriveKeys,
  isPasswordOf,
  MIN_ITERATIONS,
  type ScramKeys,
  type ScramVerifier,
} from './scram-verifier.js';

/** The data for SCRAM: the salt and iterations go to the client, the keys check its proof. */
export interface ScramCredential {
  readonly salt: Buffer;
  readonly iterations: number;
  /** For an unknown user, keys that match no proof. */
  keys(): Promise<ScramKeys>;
}

/** A user's secrets: a password, verifiers derived from one, or both. */
export interface Secrets {
  readonly password?: string;
  readonly verifiers: ReadonlyMap<ScramMechanism, ScramVerifier>;
}

const COMPARISON_KEY = randomBytes(32);

/** A user, with cached keys, because deriving them from the password is expensive. */
export class Account {
  private readonly derived = new Map<ScramMechanism, Promise<ScramKeys>>();

  constructor(private readonly secrets: Secrets) {}

  /** Whether this is the user's password. Without a stored one, compares derived keys. */
  async hasPassword(password: string, peer: Peer): Promise<boolean> {
    if (this.secrets.password !== undefined) return areEqual(this.secrets.password, password);
    const [verifier] = this.secrets.verifiers.values();
    return verifier !== undefined && isPasswordOf(verifier, password, peer);
  }

  /** Undefined if the user has neither a verifier for the mechanism nor a password. */
  scram(mechanism: ScramMechanism, salt: Buffer): ScramCredential | undefined {
    const verifier = this.secrets.verifiers.get(mechanism);
    if (verifier) return { ...verifier, keys: () => Promise.resolve(verifier) };
    const { password } = this.secrets;
    if (password === undefined) return undefined;
    const keys = (): Promise<ScramKeys> => this.derivedKeys(mechanism, password, salt);
    return { salt, iterations: MIN_ITERATIONS, keys };
  }

  private derivedKeys(
    mechanism: ScramMechanism,
    password: string,
    salt: Buffer,
  ): Promise<ScramKeys> {
    return this.derived.getOrInsertComputed(mechanism, () =>
      deriveKeys(mechanism, password, salt, MIN_ITERATIONS),
    );
  }
}

/** Takes the same time for all differences and lengths. */
function areEqual(one: string, other: string): boolean {
  const digest = (text: string): Buffer =>
    createHmac('sha256', COMPARISON_KEY).update(text).digest();
  return timingSafeEqual(digest(one), digest(other));
}
