import type { EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnreadable } from '#kafka/client/log.errors.js';
import { expecting } from '#lib/errors/error-code.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { ModuleTransport } from '../module-transport.js';
import { toConsumedRecord } from '../server/consumed-record.js';
import type { StateTables } from '../state/state-tables.js';
import type { TransportCore } from '../transport-core.js';

/** A module handles an event some time after Kafka has stored it. */
const LONGEST_LAG_MS = 3_600_000;

/** Dependencies of a replay. */
export interface ReplayParts {
  readonly transport: ModuleTransport;
  readonly core: TransportCore;
  readonly tables: StateTables;
}

/** The records of a topic from a time up to its present end. A missing topic has none. */
async function* recordsSince(
  log: EventLog,
  topic: string,
  timestamp: number,
  signal: AbortSignal,
): AsyncGenerator<LogRecord> {
  const bounds = await Promise.all([
    log.admin.offsets(topic, { timestamp }),
    log.admin.offsets(topic, 'latest'),
  ]).catch(expecting(LogTopicGone));
  for (const [partition, start] of bounds?.[0] ?? []) {
    for (let offset = start; offset < bounds![1].get(partition)!;) {
      const reader = log.read({ topic, partition, offset });
      const slice = await reader
        .next({ signal })
        .catch((error: unknown) => {
          // The module's consumer has made dead letters of these.
          if (error instanceof LogUnreadable) return { ...error.range, records: [] };
          throw error;
        })
        .finally(() => reader.close());
      yield* slice.records;
      offset = slice.nextOffset;
    }
  }
}

/**
 * Hands a module its recent domain events again. Its consumer group has passed them, but Postgres may
 * have lost what their handlers did. The inbox skips those whose effect has survived.
 * @param lostSince Unix milliseconds
 * @throws LogError; the reason of `signal`
 */
export async function replayEvents(
  { transport, core, tables }: ReplayParts,
  lostSince: number,
  signal: AbortSignal,
): Promise<void> {
  const since = Math.max(0, lostSince - LONGEST_LAG_MS);
  for (const route of transport.server.eventRoutes) {
    const { contract } = route;
    for await (const record of recordsSince(core.log, core.names.of(contract), since, signal)) {
      signal.throwIfAborted();
      // The deletion itself was lost, so the entity still needs its data.
      if (contract.deletes && tables.of(contract.deletes).table.get(String(record.key))) continue;
      const handling = { signal, mayHaveBeenTried: false };
      await transport.events.process(route, toConsumedRecord(record), handling);
    }
  }
}
