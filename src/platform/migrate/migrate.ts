import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';

import { unlessAborted } from '#lib/async/wait.js';
import { lockDataDir } from '#lib/config/data-dir-lock.js';
import { requestedDatabase } from '#lib/config/database.config.js';
import { requestedKafka, WITHOUT_LISTENER } from '#lib/config/kafka.config.js';
import type { Environment } from '#lib/config/variables.js';
import { describeDatabase } from '#lib/database/session.js';
import { newUid } from '#lib/entities/ids.js';
import { isRestored } from '../backup/after-restore.js';
import type { Watch } from '../backup/back-up.js';
import { unlessMissing } from '../backup/copier.js';
import { requireDirectoryFormat } from '../data-format.js';
import { startEmbeddedBroker } from '../embedded-broker.js';
import { startEmbeddedPostgres } from '../postgres/embedded-postgres.js';
import type { PlatformLog } from '../supervised-process.js';
import { MigrationFailed } from './migrate.errors.js';
import * as files from './move-files.js';
import { MoveSteps } from './move-steps.js';

/** The arguments of `millrace migrate`. A server without an address stays where it is. */
export interface MigrateRequest extends Watch {
  /** Like `KAFKA_BROKERS`. */
  readonly kafka?: string;
  /** Like `DATABASE_URL`. */
  readonly database?: string;
  readonly dryRun?: boolean;
  readonly log: PlatformLog;
}

/** The settings of a start after the move. */
function settingsOf({ kafka, database }: MigrateRequest, env: Environment) {
  // The message about a wrong address would show it.
  if (kafka?.includes('@'))
    throw new MigrationFailed('--kafka takes no password: set the KAFKA_SASL_ variables.');
  return {
    kafka: requestedKafka(kafka ? { ...env, ...WITHOUT_LISTENER, KAFKA_BROKERS: kafka } : env),
    database: requestedDatabase(database ? { ...env, DATABASE_URL: database } : env),
  };
}

type NextSettings = ReturnType<typeof settingsOf>;

async function requireInstallation(dataDir: string, servers: readonly files.Server[]) {
  const format = await stat(join(dataDir, 'format')).catch(unlessMissing);
  // The embedded servers would leave files that the owner cannot use.
  if (format !== undefined && format.uid !== process.getuid?.())
    throw new MigrationFailed(`Run the command as the user who runs Millrace on ${dataDir}.`);
  const missing = servers.find((server) => !existsSync(join(dataDir, server)));
  if (missing !== undefined)
    throw new MigrationFailed(
      `${dataDir} has no embedded ${missing}. Check --data-dir, and set the variables of a start.`,
    );
  await requireDirectoryFormat(dataDir);
  if (isRestored(dataDir))
    throw new MigrationFailed(
      `Start and stop Millrace once, to complete the restore of ${dataDir}.`,
    );
}

/** The unfinished move or a new one; undefined: the servers are at these targets already. */
async function moveOf(dataDir: string, targets: files.Targets, next: NextSettings) {
  const unfinished = await files.unfinishedMove(dataDir);
  const { brokers = [], prefix } = next.kafka;
  const variables = `KAFKA_BROKERS=${brokers.join(',')} MILLRACE_KAFKA_PREFIX=${prefix}`;
  if (unfinished !== undefined && isDeepStrictEqual(unfinished.targets, targets)) {
    if (unfinished.variables === variables) return unfinished;
    throw new MigrationFailed(`Finish the move as it began, with ${unfinished.variables}`);
  }
  await files.refuseMovedData(dataDir, next);
  const servers = files.serversIn(targets);
  const places = await Promise.all(servers.map((server) => files.movedTo(dataDir, server)));
  if (isDeepStrictEqual(places, Object.values(targets))) return undefined;
  const place = places.find((each) => each !== undefined);
  if (place !== undefined)
    throw new MigrationFailed(
      `${dataDir} has already moved to ${place}. Give that address in its variable, not as an option.`,
    );
  return { id: newUid(), targets, variables };
}

/**
 * Moves a stopped installation from its embedded servers to others
 * (docs/design/start.md#moving-to-other-servers). After a failure or a kill at any point, the same
 * call finishes the move.
 * @param env the variables of a start: they name a server that has moved earlier, and the sign-in
 * @returns the targets, without passwords
 * @throws MigrationFailed, StartRefused, and the errors of Kafka and `pg`
 */
export async function migrate(
  dataDir: string,
  request: MigrateRequest,
  env: Environment,
): Promise<files.Targets> {
  const { log, signal } = request;
  // Nest's own logger would mix its lines into the result on standard output.
  Logger.overrideLogger({ ...log, log: () => {} });
  const next = settingsOf(request, env);
  const targets: files.Targets = {
    ...(request.kafka && { kafka: next.kafka.brokers!.join(',') }),
    ...(request.database && { postgres: describeDatabase(next.database.url!) }),
  };
  const embedded = files.serversIn(targets);
  if (next.kafka.brokers === undefined) embedded.push('kafka');
  if (next.database.url === undefined) embedded.push('postgres');
  await requireInstallation(dataDir, embedded);
  await using started = new AsyncDisposableStack();
  started.adopt(await lockDataDir(dataDir), (lock) => lock.release());
  const move = await moveOf(dataDir, targets, next);
  if (move === undefined) return targets;
  // No client knows this port, so the log stays as it is.
  const broker = embedded.includes('kafka')
    ? await startEmbeddedBroker({ dataDir, port: 0, keepsAll: true }, log)
    : undefined;
  started.defer(() => broker?.stop());
  const postgres = embedded.includes('postgres')
    ? await startEmbeddedPostgres(dataDir, log)
    : undefined;
  started.defer(() => postgres?.stop());
  const { prefix } = next.kafka;
  const own = broker && { brokers: [broker.address], prefix, ssl: false, sasl: broker.login };
  const { brokers } = next.kafka;
  const to = {
    kafka: { ...next.kafka, ...(brokers ? { brokers } : own!) },
    database: next.database.url ?? postgres!.url,
  };
  const from = {
    kafka: own ?? to.kafka,
    database: postgres?.url ?? to.database,
  };
  await unlessAborted(new MoveSteps({ ...request, dataDir, move, from, to }).run(), signal);
  return targets;
}
