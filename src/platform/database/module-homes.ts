/** The rule that keeps a module from starting without its rows (docs/design/start.md). Pure. */
import { createHash } from 'node:crypto';
import { StartRefused } from '#lib/config/start-refused.js';

/** Where Kafka says that a module keeps its rows. */
export interface Home {
  /** Names one schema of one database. A restored dump is another place; a replica is the same. */
  readonly place: string;
  /** The database's name, for people. */
  readonly database: string;
  /** The places that the module has left, newest first. */
  readonly left: readonly string[];
}

/** The facts in Kafka and in the database about one of the process's modules. */
export interface ModuleFacts {
  readonly module: string;
  /** Undefined: the module is new, or Kafka has lost the record of its home. */
  readonly home: Home | undefined;
  /** Whether the module has published states. Only needed without a home. */
  readonly hasPublished: boolean;
  /** Undefined: the database has no such schema. */
  readonly place: string | undefined;
  readonly isMigrated: boolean;
}

const REMEMBERED_PLACES = 20;

function faultOf({ home, hasPublished, place, isMigrated }: ModuleFacts) {
  if (home === undefined) return hasPublished && !isMigrated ? 'empty' : undefined;
  // Without tables, too: a start may have ended before its migrations.
  if (place === home.place) return undefined;
  if (!isMigrated) return 'empty';
  return home.left.some((each) => each === place) ? 'left' : undefined;
}

/** Changes with each home, so a forgotten variable cannot accept the next wrong database. */
const codeOf = (refused: readonly ModuleFacts[]): string =>
  createHash('sha256')
    .update(JSON.stringify(refused.map(({ module, home }) => [module, home?.place, home?.left])))
    .digest('hex')
    .slice(0, 12);

/**
 * Accepts a module's own schema, a restored copy of it, and the first schema of a new module.
 * @param where the process's database, for the message
 * @param abandoned the codes in `MILLRACE_ABANDON_DATABASE`
 * @returns the modules that give up their rows
 * @throws StartRefused for an empty schema of a module that has run, and for one that it has left
 */
export function checkHomes(
  facts: readonly ModuleFacts[],
  where: string,
  abandoned: readonly string[] = [],
): readonly string[] {
  const refused = facts.filter((each) => faultOf(each) !== undefined);
  const modules = refused.map(({ module }) => module);
  if (refused.length === 0 || abandoned.includes(codeOf(refused))) return modules;
  const content = refused.some((each) => faultOf(each) === 'empty') ? 'no' : 'only outdated';
  const databases = [...new Set(refused.flatMap(({ home }) => home?.database ?? []))];
  const former =
    databases.length > 0 ? `a database named ${databases.join(' or ')}` : 'another database';
  throw new StartRefused(
    `${where} has ${content} rows of ${modules.join(', ')}, which last ran on this Kafka with ${former}. Check DATABASE_URL, MILLRACE_MODULES and MILLRACE_KAFKA_PREFIX, or restore a backup. If the latest rows are lost, MILLRACE_ABANDON_DATABASE=${codeOf(refused)} gives them up.`,
  );
}

/** The home of a module that starts at this place; undefined: it is unchanged. */
export function nextHome(
  home: Home | undefined,
  place: string,
  database: string,
): Home | undefined {
  if (home?.place === place) return undefined;
  const left = home === undefined ? [] : [home.place, ...home.left];
  return {
    place,
    database,
    left: left.filter((each) => each !== place).slice(0, REMEMBERED_PLACES),
  };
}
