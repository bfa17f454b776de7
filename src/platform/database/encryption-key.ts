import { escapeLiteral } from 'pg';
import type { KeySettings } from '#lib/config/keys.config.js';
import { KEY_MARK, LOCK_KEY_MARKS } from '#lib/database/key-mark.js';
import type { Session } from '#lib/database/session.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { fingerprintOf, keyRingOf } from '#lib/encryption/key-ring.js';
import { OwnKeys } from './own-keys.js';
import { modulesWithSchema } from './pool-sizes.js';

/** Stands for the fingerprint of a key that only its encrypted secrets show. */
const UNKNOWN = 'unknown';
const SAMPLE_SIZE = 20;
/** These remove a key from their mark themselves, once their rows no longer need it. */
const WITH_SECRETS = ['access', 'subscriptions', 'batches', 'sources'];

const arrayOf = (texts: readonly string[]): string =>
  `ARRAY[${texts.map(escapeLiteral).join(', ')}]::text[]`;

/** What a process compares with a database. */
export interface KeyCheck {
  readonly keys: KeySettings;
  readonly modules: readonly string[];
  /** The fingerprints of the keys that the installation has replaced. */
  readonly retired: readonly string[];
}

/**
 * The schemas of the modules, with the fingerprints that are `marked` in their comments. A schema
 * with secrets `keeps` a retired key, because it may be a restored dump. But the key is `needed`
 * only by a process that runs the module: it may also be a schema that the module has left.
 */
function schemas({ modules, retired }: KeyCheck, abandoned: readonly string[] = []): string {
  const marks = (withRetired: readonly string[]) => `ARRAY(
    SELECT mark FROM unnest(marked) mark WHERE mark <> ALL (${arrayOf(abandoned)})
      AND (nspname = ANY (${arrayOf(withRetired)}) OR mark <> ALL (${arrayOf(retired)})))`;
  return `(
    SELECT nspname AS name, pg_has_role(nspowner, 'USAGE') AS owned, marked,
      ${marks(WITH_SECRETS)} AS keeps,
      ${marks(WITH_SECRETS.filter((module) => modules.includes(module)))} AS needed
    FROM pg_namespace n, obj_description(n.oid, 'pg_namespace') note, LATERAL (
      SELECT CASE WHEN starts_with(note, ${escapeLiteral(KEY_MARK)})
        THEN string_to_array(substr(note, ${KEY_MARK.length + 1}), ' ') ELSE '{}' END AS marked) marks
    WHERE nspname = ANY (${arrayOf(modulesWithSchema)})
  ) modules`;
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
       coalesce(settings #>> '{secrets,0,encrypted}', settings #>> '{files,s3,encryptedCredentials}') secret
     WHERE secret IS NOT NULL ORDER BY created_at DESC LIMIT ${SAMPLE_SIZE}`,
  );
}

/**
 * For a database without a mark, such as a dump without comments. If the ring reads one of
 * its secrets, the others may need any key of the ring.
 */
async function keysOfSecrets(session: Session, settings: KeySettings): Promise<readonly string[]> {
  const secrets = await sampleSecrets(session);
  if (secrets.length === 0) return [];
  const ring = keyRingOf(settings);
  const cipher = new Cipher(...ring);
  const isKnown = secrets.some(({ uid, secret }) => cipher.canDecrypt(secret, uid));
  return isKnown ? ring.map(fingerprintOf) : [UNKNOWN];
}

/** What a database says about encryption keys. */
export interface DatabaseKeys {
  /** The fingerprints of the keys that its rows may need. */
  readonly needed: readonly string[];
  /** Whether it also has an abandoned key. */
  readonly hasAbandoned: boolean;
}

/**
 * Compares the process's keys with the marks of all modules' schemas (docs/design/start.md). Only
 * reads.
 * @throws EncryptionKeyRefused if the database needs another key
 */
export async function checkEncryptionKey(session: Session, check: KeyCheck): Promise<DatabaseKeys> {
  const own = new OwnKeys(check.keys);
  const rows = await session.query<{ marked: string[]; needed: string[] }[]>(
    `SELECT marked, needed FROM ${schemas(check)}`,
  );
  const stored = rows.some(({ marked }) => marked.length > 0)
    ? [...new Set(rows.flatMap(({ needed }) => needed))]
    : await keysOfSecrets(session, check.keys);
  const needed = own.require(stored, 'database');
  return { needed, hasAbandoned: needed.length < stored.length };
}

/**
 * Adds the writing key to the marks of the user's schemas. It takes one round trip, because a
 * process loads its code meanwhile, and would keep the lock from all others for seconds.
 * @param found the result of the check, for schemas without a mark
 * @throws EncryptionKeyRefused if a process with another key was first
 */
export async function storeEncryptionKey(
  session: Session,
  check: KeyCheck,
  found: DatabaseKeys,
): Promise<void> {
  const own = new OwnKeys(check.keys);
  const modules = schemas(check, own.abandoned);
  const program = `DECLARE target record; BEGIN
    IF EXISTS (SELECT FROM ${modules} WHERE NOT needed <@ ${arrayOf(own.all)}) THEN RETURN; END IF;
    FOR target IN SELECT name, marked, ARRAY(
        SELECT DISTINCT unnest(${arrayOf([own.writing])}
          || CASE WHEN marked = '{}' THEN ${arrayOf(found.needed)} ELSE keeps END) ORDER BY 1
      ) AS wanted FROM ${modules} WHERE owned LOOP
      CONTINUE WHEN target.wanted = target.marked;
      EXECUTE format('COMMENT ON SCHEMA %I IS %L', target.name,
        ${escapeLiteral(KEY_MARK)} || array_to_string(target.wanted, ' '));
    END LOOP; END`;
  await session.query(
    `BEGIN ISOLATION LEVEL READ COMMITTED; ${LOCK_KEY_MARKS}; DO ${escapeLiteral(program)}; COMMIT`,
  );
  await checkEncryptionKey(session, check);
}
