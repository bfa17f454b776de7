import { hkdfSync } from 'node:crypto';

import { lowerBound } from '../storage/lower-bound.js';
import { Account, type ScramCredential, type Secrets } from './account.js';
import type { ScramMechanism } from './mechanism.js';
import type { Peer } from './peer.js';
import { MIN_ITERATIONS, unknownKeys } from './scram-verifier.js';

/**
 * Chooses a user to imitate for each unknown name, by consistent hashing: adding or removing a user
 * changes few choices.
 */
export class ImitatedUsers {
  private readonly users: ReadonlyArray<{ readonly position: number; readonly name: string }>;

  /** @param positionOf the position of a name on the ring */
  constructor(
    names: Iterable<string>,
    private readonly positionOf: (name: string) => number,
  ) {
    this.users = Array.from(names, (name) => ({ position: positionOf(name), name })).sort(
      (a, b) => a.position - b.position,
    );
  }

  /** Always the same user for a name: the next one on the ring. Undefined if there are no users. */
  for(name: string): string | undefined {
    const { users } = this;
    const position = this.positionOf(name);
    const next = lowerBound(users.length, (at) => users[at]!.position >= position);
    return (users[next] ?? users[0])?.name;
  }
}

const SALT_BYTES = 16;

/** A user, with its SCRAM mechanisms. */
export interface ScramUser {
  readonly name: string;
  readonly credentials: ReadonlyArray<{
    readonly mechanism: ScramMechanism;
    readonly iterations: number;
  }>;
}

/** All users. An unknown name looks like a user until the last step of the login. */
export class Credentials {
  private readonly accounts: ReadonlyMap<string, Account>;
  private readonly imitated: ImitatedUsers;

  /** @param saltSecret makes every name's salt constant, whether the user exists or not */
  constructor(
    users: ReadonlyMap<string, Secrets>,
    private readonly saltSecret: Buffer,
  ) {
    this.accounts = new Map([...users].map(([name, secrets]) => [name, new Account(secrets)]));
    const positionOf = (name: string): number => this.saltOf('model', name, 4).readUInt32BE();
    this.imitated = new ImitatedUsers(users.keys(), positionOf);
  }

  /** Whether a user exists. */
  has(name: string): boolean {
    return this.accounts.has(name);
  }

  /**
   * Whether a user exists and has this password.
   * @param peer the client that sent the password
   * @throws TooManyLogins; the signal's reason
   */
  async isValid(name: string, password: string, peer: Peer): Promise<boolean> {
    const account = this.accounts.get(name);
    // An unknown name takes as long as a user.
    const checked = account ?? this.accounts.get(this.imitated.for(name) ?? name);
    const matches = await checked?.hasPassword(password, peer);
    return account !== undefined && matches === true;
  }

  /** The SCRAM data for a name, whether the user exists or not. */
  scram(mechanism: ScramMechanism, name: string): ScramCredential {
    return this.ofUser(mechanism, name) ?? this.ofUnknown(mechanism, name);
  }

  /** Users with credentials for one of these mechanisms. */
  scramUsers(mechanisms: readonly ScramMechanism[]): readonly ScramUser[] {
    return [...this.accounts.keys()]
      .map((name) => ({
        name,
        credentials: mechanisms.flatMap((mechanism) => {
          const iterations = this.ofUser(mechanism, name)?.iterations;
          return iterations === undefined ? [] : [{ mechanism, iterations }];
        }),
      }))
      .filter(({ credentials }) => credentials.length > 0);
  }

  private ofUser(mechanism: ScramMechanism, name: string): ScramCredential | undefined {
    return this.accounts.get(name)?.scram(mechanism, this.saltOf(mechanism, name, SALT_BYTES));
  }

  private ofUnknown(mechanism: ScramMechanism, name: string): ScramCredential {
    const imitatedName = this.imitated.for(name);
    const user = imitatedName === undefined ? undefined : this.ofUser(mechanism, imitatedName);
    return {
      salt: this.saltOf(mechanism, name, user?.salt.length ?? SALT_BYTES),
      iterations: user?.iterations ?? MIN_ITERATIONS,
      // The user's keys may have to be derived first, which takes as long here.
      keys: async () => {
        await user?.keys();
        return unknownKeys(mechanism);
      },
    };
  }

  private saltOf(purpose: string, name: string, bytes: number): Buffer {
    return Buffer.from(hkdfSync('sha256', this.saltSecret, name, purpose, bytes));
  }
}
