/**
 * The files in which a data directory remembers a move to other servers
 * (docs/design/start.md#moving-to-other-servers).
 */
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { keepSecret, readIfThere } from '#lib/config/key-files.js';
import type { RequestedSettings } from '#lib/config/settings.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { syncDirectory } from '#lib/files/durable-directory.js';
import type { LogNotes } from './log/log-move.js';

/** An embedded server, by the name of its folder. */
export type Server = 'kafka' | 'postgres';
/** Where each server goes, without passwords. A server that stays is missing. */
export type Targets = Partial<Record<Server, string>>;

/** One move, over all runs of the command. */
export interface Move {
  readonly id: string;
  readonly targets: Targets;
  /** With others, a later run would look for the gate and the homes in the wrong topics. */
  readonly variables: string;
  readonly notes?: LogNotes;
}

const MOVING = 'moving';
const VARIABLES = { kafka: 'KAFKA_BROKERS', postgres: 'DATABASE_URL' };
const OPTIONS = { kafka: '--kafka', postgres: '--database' };
const WAY_BACK = 'To go back, see docs/reference/recovery.md#roll-back.';

/** The servers that move. */
export const serversIn = (targets: Targets) => Object.keys(targets) as Server[];

/** Whether the server's data has a complete copy elsewhere. */
export const hasMoved = (dataDir: string, server: Server): boolean =>
  existsSync(join(dataDir, `${server}.moved`));

/** The address of that copy. */
export const movedTo = (dataDir: string, server: Server): Promise<string | undefined> =>
  readIfThere(join(dataDir, `${server}.moved`));

/** The move that has begun and not ended. */
export async function unfinishedMove(dataDir: string): Promise<Move | undefined> {
  const text = await readIfThere(join(dataDir, MOVING));
  return text === undefined ? undefined : (JSON.parse(text) as Move);
}

/** From now on, the directory refuses every start. */
export async function saveMove(dataDir: string, move: Move): Promise<void> {
  const path = join(dataDir, MOVING);
  // Synchronous, so that two calls cannot mix in the draft.
  writeFileSync(`${path}.new`, JSON.stringify(move), { flush: true });
  renameSync(`${path}.new`, path);
  await syncDirectory(dataDir);
}

/** From now on, no run copies again, because Millrace may have written to the targets. */
export async function noteCopied(dataDir: string, { targets }: Move): Promise<void> {
  for (const [server, target] of Object.entries(targets))
    await keepSecret(dataDir, `${server}.moved`, () => target);
}

/** From now on, the directory refuses only a start of the servers that have moved. */
export async function noteEnded(dataDir: string): Promise<void> {
  await rm(join(dataDir, MOVING));
  await syncDirectory(dataDir);
}

/** @throws StartRefused during a move, and if the settings ask for an embedded server that has moved */
export async function refuseMovedData(
  dataDir: string,
  { kafka, database }: Pick<RequestedSettings, 'kafka' | 'database'>,
): Promise<void> {
  const { targets } = (await unfinishedMove(dataDir)) ?? {};
  if (targets !== undefined) {
    const options = serversIn(targets).map((server) => `${OPTIONS[server]} ${targets[server]}`);
    throw new StartRefused(
      `${dataDir} has an unfinished move. Finish it with: millrace migrate ${options.join(' ')}. ${WAY_BACK}`,
    );
  }
  const given = { kafka: kafka.brokers, postgres: database.url };
  for (const server of ['kafka', 'postgres'] as const) {
    const target = given[server] === undefined ? await movedTo(dataDir, server) : undefined;
    if (target !== undefined)
      throw new StartRefused(
        `The data in ${join(dataDir, server)} has moved to ${target}. Set ${VARIABLES[server]}. ${WAY_BACK}`,
      );
  }
}
