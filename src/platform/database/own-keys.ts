/** The rules that keep a process from running with the wrong encryption keys (ADR 173). Pure. */
import type {
  RegisteredProcess,
  SharedKeys,
} from '#kafka/transport/installation/installation-log.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { fingerprintOf, keyRingOf } from '#lib/encryption/key-ring.js';

/** The process's encryption keys do not fit the database, the installation or another process. */
export class EncryptionKeyRefused extends StartRefused {}

const FOREIGN = {
  database:
    'The encryption key is not the one of this database. Set MILLRACE_ENCRYPTION_KEY to the original key, or restore encryption.key in the data directory. A new key needs the original one beside it: see docs/operations/encryption-key.md.',
  kafka:
    'The encryption key is not the one of the installation on this Kafka. Give all processes the same MILLRACE_ENCRYPTION_KEY, or another installation its own MILLRACE_KAFKA_PREFIX.',
};

const without = (all: readonly string[], some: readonly string[]): readonly string[] =>
  all.filter((each) => !some.includes(each));

/** The encryption keys of this process, as fingerprints. */
export class OwnKeys {
  readonly writing: string;
  readonly all: readonly string[];
  /** Lost keys that the operator gives up. */
  readonly abandoned: readonly string[];

  constructor(settings: KeySettings) {
    this.writing = fingerprintOf(settings.encryptionKey);
    this.all = keyRingOf(settings).map(fingerprintOf);
    this.abandoned = without(settings.abandonedEncryptionKey?.split(/\s*,\s*/) ?? [], this.all);
  }

  /**
   * @param stored the keys that the source needs
   * @returns these, without the abandoned ones
   * @throws EncryptionKeyRefused if the process lacks one of them
   */
  require(stored: readonly string[], source: keyof typeof FOREIGN): readonly string[] {
    const needed = without(stored, this.abandoned);
    const missing = without(needed, this.all);
    if (missing.length === 0) return needed;
    const fault =
      missing.length === needed.length
        ? FOREIGN[source]
        : `Stored data may need the encryption key with the fingerprint ${missing.join(' and ')}: keep it in MILLRACE_ENCRYPTION_KEY or encryption.key until "millrace encryption reencrypt" says that it may go.`;
    throw new EncryptionKeyRefused(
      `${fault} If that key is lost, MILLRACE_ABANDON_ENCRYPTION_KEY=${without(stored, this.all).join(',')} gives up the stored secrets.`,
    );
  }

  /**
   * The installation's keys once this process runs; undefined: they stay as they are.
   * @param inDatabase the keys that the process's database needs
   * @throws EncryptionKeyRefused
   */
  join(shared: SharedKeys | undefined, inDatabase: readonly string[]): SharedKeys | undefined {
    const { needed: before = [], retired = [] } = shared ?? {};
    const needed = [...new Set([...this.require(before, 'kafka'), ...inDatabase, this.writing])];
    if (needed.join() === before.join()) return undefined;
    return { needed, retired: without(retired, needed) };
  }

  /** @throws EncryptionKeyRefused if the installation's keys have changed past this process */
  requireCurrent(shared: SharedKeys | undefined): void {
    if (shared === undefined || this.require(shared.needed, 'kafka').includes(this.writing)) return;
    throw new EncryptionKeyRefused(
      `This process writes with the encryption key ${this.writing}, which the installation has replaced: put the key ${shared.needed[0]} first in MILLRACE_ENCRYPTION_KEY or encryption.key.`,
    );
  }
}

/** The refusal of a start whose keys another process could not read; undefined: all can. */
export function unreadableFor(
  processes: Iterable<RegisteredProcess>,
  needed: readonly string[],
): EncryptionKeyRefused | undefined {
  for (const { host, pid, keys } of processes) {
    const [missing] = without(needed, keys);
    if (missing !== undefined)
      return new EncryptionKeyRefused(
        `The process ${pid} on ${host} lacks the encryption key with the fingerprint ${missing}: first restart every process with that key in second place, as docs/operations/encryption-key.md shows.`,
      );
  }
  return undefined;
}
