import { createHmac } from 'node:crypto';
import { escapeLiteral } from 'pg';
import type { KeySettings } from '#common/config/keys.config.js';
import { StartRefused } from '#common/config/start-refused.js';
import type { Session } from '#common/database/session.js';
import { Cipher, DecryptionFailed } from '#common/encryption/cipher.js';
import { modulesWithSchema } from './pool-sizes.js';

/** The comment of a schema begins with this, and ends with a fingerprint. */
const KEY_MARK = 'Millrace uses the encryption key with the fingerprint ';
/** Stands for the fingerprint of a key that only its encrypted secrets show. */
const UNKNOWN = 'unknown';
const SAMPLE_SIZE = 20;

/** The database or the installation belongs to another encryption key. */
export class EncryptionKeyRefused extends StartRefused {}

/** Names a key without revealing it. */
export const fingerprintOf = (key: Buffer): string =>
  createHmac('sha256', key).update('millrace.fingerprint.v1').digest('hex').slice(0, 16);

/** The schemas of the modules, each with its comment as `note`. */
const SCHEMAS = `(
  SELECT nspname AS name, pg_has_role(nspowner, 'USAGE') AS owned,
         obj_description(oid, 'pg_namespace') AS note
  FROM pg_namespace WHERE nspname IN (${modulesWithSchema.map(escapeLiteral).join(', ')})
) modules`;
const IS_MARK = `starts_with(note, ${escapeLiteral(KEY_MARK)})`;

async function storedFingerprints(session: Session): Promise<string[]> {
  const rows = await session.query<{ note: string }[]>(
    `SELECT note FROM ${SCHEMAS} WHERE ${IS_MARK}`,
  );
  return rows.map(({ note }) => note.slice(KEY_MARK.length));
}

/** The newest encrypted secrets of subscriptions. */
async function sampleSecrets(session: Session): Promise<{ uid: string; secret: string }[]> {
  const tables = await session.query<unknown[]>(
    `SELECT FROM information_schema.tables
     WHERE table_schema = 'subscriptions' AND table_name = 'subscriptions'`,
  );
  if (tables.length === 0) return [];
  return session.query(
    `SELECT uid, secret FROM subscriptions.subscriptions,
       coalesce(settings #>> '{secrets,0,encrypted}', settings #>> '{s3,encryptedCredentials}') secret
     WHERE secret IS NOT NULL ORDER BY created_at DESC LIMIT ${SAMPLE_SIZE}`,
  );
}

/** For a database without a fingerprint: an older one, or a dump without comments. */
async function hasForeignSecrets(session: Session, key: Buffer): Promise<boolean> {
  const cipher = new Cipher(key);
  const isForeign = ({ uid, secret }: { uid: string; secret: string }): boolean => {
    try {
      cipher.decrypt(secret, uid);
      return false;
    } catch (error) {
      if (error instanceof DecryptionFailed) return true;
      throw error;
    }
  };
  const secrets = await sampleSecrets(session);
  return secrets.length > 0 && secrets.every(isForeign);
}

/**
 * Compares the encryption key with the fingerprints in the schemas of all modules (ADR 134). Only reads.
 * @returns whether the database has the abandoned key
 * @throws EncryptionKeyRefused if the database belongs to another key
 */
export async function checkEncryptionKey(
  session: Session,
  { encryptionKey, abandonedEncryptionKey }: KeySettings,
): Promise<boolean> {
  const own = fingerprintOf(encryptionKey);
  const stored = await storedFingerprints(session);
  if (stored.length === 0 && (await hasForeignSecrets(session, encryptionKey)))
    stored.push(UNKNOWN);
  const other = stored.find((each) => each !== own && each !== abandonedEncryptionKey);
  if (other !== undefined)
    throw new EncryptionKeyRefused(
      `The encryption key is not the one of this database. Set MILLRACE_ENCRYPTION_KEY to the original key, or restore encryption.key in the data directory. If that key is lost, MILLRACE_ABANDON_ENCRYPTION_KEY=${other} gives up the stored secrets.`,
    );
  return stored.some((each) => each !== own);
}

/**
 * Compares the encryption key with that of the other processes, whose databases may be out of reach.
 * @param shared the fingerprint in Kafka; undefined: none yet
 * @throws EncryptionKeyRefused if they have another key
 */
export function checkSharedFingerprint(
  shared: string | undefined,
  { encryptionKey, abandonedEncryptionKey }: KeySettings,
): void {
  if ([undefined, fingerprintOf(encryptionKey), abandonedEncryptionKey].includes(shared)) return;
  throw new EncryptionKeyRefused(
    `The encryption key is not the one of the installation on this Kafka. Give all processes the same MILLRACE_ENCRYPTION_KEY, or another installation its own MILLRACE_KAFKA_PREFIX. If that key is lost, MILLRACE_ABANDON_ENCRYPTION_KEY=${shared} gives up the stored secrets.`,
  );
}

/**
 * Writes the key's fingerprint to the user's schemas. It takes one round trip, because a process
 * loads its code meanwhile, and would keep the lock from all others for seconds.
 * @throws EncryptionKeyRefused if a process with another key was first
 */
export async function storeEncryptionKey(session: Session, settings: KeySettings): Promise<void> {
  const own = escapeLiteral(KEY_MARK + fingerprintOf(settings.encryptionKey));
  const abandoned = escapeLiteral(KEY_MARK + (settings.abandonedEncryptionKey ?? ''));
  const program = `DECLARE target text; BEGIN
    IF EXISTS (SELECT FROM ${SCHEMAS} WHERE ${IS_MARK} AND note NOT IN (${own}, ${abandoned}))
      THEN RETURN; END IF;
    FOR target IN SELECT name FROM ${SCHEMAS} WHERE owned AND note IS DISTINCT FROM ${own} LOOP
      EXECUTE format('COMMENT ON SCHEMA %I IS %L', target, ${own});
    END LOOP; END`;
  await session.query(
    `BEGIN ISOLATION LEVEL READ COMMITTED;
     SELECT pg_advisory_xact_lock(hashtext('millrace.encryption-key'), 0);
     DO ${escapeLiteral(program)};
     COMMIT`,
  );
  await checkEncryptionKey(session, settings);
}
