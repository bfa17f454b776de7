import type { Secrets } from './account.js';
import { Credentials } from './credentials.js';
import type { ScramMechanism } from './mechanism.js';
import { parseVerifier, type ScramVerifier } from './scram-verifier.js';
import { MalformedCredentials } from './security.errors.js';

/** One secret of one user. `where` describes its position in error messages. */
interface Entry {
  readonly where: string;
  readonly name: string;
  readonly secret: string;
}

interface MutableSecrets {
  password?: string;
  readonly verifiers: Map<ScramMechanism, ScramVerifier>;
}

/** Looks like a verifier, even if its mechanism is unknown here, and so is not a password. */
const VERIFIER = /^SCRAM-[A-Z0-9-]+\$/;

/**
 * Parses a users file. Each line is `name:secret`, where the secret is a password or a verifier
 * (see parseVerifier). A name can have one of each kind, each on its own line. Empty lines and
 * lines that begin with `#` are ignored. Everything after the first colon counts, including spaces.
 * @throws MalformedCredentials
 */
export function parseUsersFile(bytes: Buffer, saltSecret: Buffer): Credentials {
  const entries = textOf(bytes)
    .split(/\r?\n/)
    .map((line, index) => ({ line, where: `line ${index + 1}` }))
    .filter(({ line }) => line.trim() !== '' && !line.startsWith('#'))
    .map(({ line, where }) => entryOf(line, where));
  return credentialsOf(entries, saltSecret);
}

/**
 * Creates users from the settings: secrets by name, each as in a users file.
 * @throws MalformedCredentials
 */
export function usersFrom(
  users: Readonly<Record<string, string>>,
  saltSecret: Buffer,
): Credentials {
  return credentialsOf(
    Object.entries(users).map(([name, secret], index) => ({
      where: `user ${index + 1}`,
      name,
      secret,
    })),
    saltSecret,
  );
}

function textOf(bytes: Buffer): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new MalformedCredentials('the file', 'is not UTF-8');
  }
}

function entryOf(line: string, where: string): Entry {
  const colon = line.indexOf(':');
  // The message must not contain the line, which may be a password.
  if (colon < 0) throw new MalformedCredentials(where, 'is not name:password');
  return { where, name: line.slice(0, colon), secret: line.slice(colon + 1) };
}

function credentialsOf(entries: readonly Entry[], saltSecret: Buffer): Credentials {
  const users = new Map<string, MutableSecrets>();
  for (const entry of entries) {
    if (entry.name === '') throw new MalformedCredentials(entry.where, 'the name is empty');
    const secrets = users.getOrInsertComputed(entry.name, () => ({ verifiers: new Map() }));
    add(secrets, entry);
  }
  return new Credentials(users satisfies ReadonlyMap<string, Secrets>, saltSecret);
}

function add(secrets: MutableSecrets, { where, secret }: Entry): void {
  if (secret === '') throw new MalformedCredentials(where, 'the password is empty');
  if (!VERIFIER.test(secret)) {
    if (secrets.password !== undefined) {
      throw new MalformedCredentials(where, 'a second password for this user');
    }
    secrets.password = secret;
    return;
  }
  const verifier = parseVerifier(secret);
  if (!verifier) throw new MalformedCredentials(where, 'the SCRAM verifier is malformed');
  if (secrets.verifiers.has(verifier.mechanism)) {
    throw new MalformedCredentials(where, `a second ${verifier.mechanism} verifier for this user`);
  }
  secrets.verifiers.set(verifier.mechanism, verifier);
}
