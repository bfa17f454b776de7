import type { Credentials, ScramUser } from './credentials.js';
import type { Exchange } from './exchange.js';
import { isMechanism, MECHANISMS, SCRAM_MECHANISMS, type Mechanism } from './mechanism.js';
import { usersFrom } from './parse-users.js';
import type { Peer } from './peer.js';
import { PlainExchange } from './plain.js';
import { ScramExchange } from './scram.js';
import { UsersFile, type Users } from './users-file.js';

/** Who can log in, and how. */
export type SaslSettings = {
  /** Default: all. */
  readonly mechanisms?: readonly Mechanism[];
  /** A second users file. Its faults are only reported, and never lock out the other users. */
  readonly moreUsersFile?: string;
} & (
  | {
      /** See the README. The broker reads the file at each login. */
      readonly usersFile: string;
    }
  | {
      /** By name: a password or a SCRAM verifier, as in a users file. */
      readonly users: Readonly<Record<string, string>>;
    }
);

const fixed = (credentials: Credentials): Users => ({ current: async () => credentials });

/** The broker's mechanisms and users. */
export class Sasl {
  private constructor(
    /** The mechanisms that the broker offers. */
    readonly mechanisms: readonly Mechanism[],
    private readonly users: Users,
  ) {}

  /**
   * @param saltSecret see Credentials
   * @param onFailure called when the users file becomes unusable
   * @throws UnusableUsersFile, MalformedCredentials
   */
  static async open(
    settings: SaslSettings,
    saltSecret: Buffer,
    onFailure: (error: unknown) => void,
  ): Promise<Sasl> {
    const { mechanisms = MECHANISMS, moreUsersFile } = settings;
    const users =
      'usersFile' in settings
        ? await UsersFile.open(settings.usersFile, saltSecret, onFailure)
        : fixed(usersFrom(settings.users, saltSecret));
    if (moreUsersFile === undefined) return new Sasl(mechanisms, users);
    const more = await UsersFile.openOrReport(moreUsersFile, saltSecret, onFailure);
    const current = async (name?: string): Promise<Credentials> => {
      const first = await users.current();
      return name !== undefined && first.has(name) ? first : more.current();
    };
    return new Sasl(mechanisms, { current });
  }

  /** Users with credentials for an offered SCRAM mechanism. @throws UnusableUsersFile */
  async scramUsers(): Promise<readonly ScramUser[]> {
    const offered = SCRAM_MECHANISMS.filter((mechanism) => this.mechanisms.includes(mechanism));
    return (await this.users.current()).scramUsers(offered);
  }

  /** Undefined if the broker does not offer the mechanism. */
  begin(mechanism: string, peer: Peer): Exchange | undefined {
    if (!isMechanism(mechanism) || !this.mechanisms.includes(mechanism)) return undefined;
    if (mechanism === 'PLAIN') return new PlainExchange(this.users, peer);
    return new ScramExchange(mechanism, this.users);
  }
}
