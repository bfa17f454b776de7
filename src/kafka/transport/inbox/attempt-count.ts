import type { DataSource, EntityManager } from 'typeorm';
import { MAX_ATTEMPTS } from '../server/handler-retries.js';
import { HandlingNeverEnded } from '../transport.errors.js';

const KEPT_DAYS = 8;

/**
 * Counts the attempts of an event, including those that a crash ended. It writes a row only before
 * an attempt that is not, or may not be, the first: events that succeed at once cost nothing.
 */
export class AttemptCount {
  /** The number of the present attempt. The first one is 1. */
  attempt = 1;
  private isNoted = false;

  /** @param mayHaveBeenTried whether another consumer may have begun the event before */
  constructor(
    private readonly dataSource: DataSource,
    private readonly messageId: string,
    private mayHaveBeenTried: boolean,
  ) {}

  /**
   * Records the start of an attempt. Call it before the handler.
   * @throws HandlingNeverEnded if all attempts were started but none ended
   */
  async begin(): Promise<void> {
    if (this.mayHaveBeenTried) {
      this.attempt = (await this.begunBefore()) + 1;
      this.mayHaveBeenTried = false;
      this.isNoted = true;
    }
    if (this.attempt > MAX_ATTEMPTS) {
      throw new HandlingNeverEnded(`None of ${MAX_ATTEMPTS} attempts ended.`);
    }
    if (this.attempt === 1 && !this.isNoted) return;
    this.isNoted = true;
    await this.note();
  }

  /** Counts the next start as another attempt. */
  advance(): void {
    this.attempt += 1;
  }

  /** Deletes the event's row, in the transaction that handles the event. */
  async end(manager: EntityManager): Promise<void> {
    if (!this.isNoted) return;
    await manager.query(`DELETE FROM event_attempts WHERE message_id = $1`, [this.messageId]);
  }

  private async begunBefore(): Promise<number> {
    const [row] = await this.dataSource.query<{ attempt: number }[]>(
      `SELECT attempt FROM event_attempts WHERE message_id = $1`,
      [this.messageId],
    );
    return row?.attempt ?? 0;
  }

  private async note(): Promise<void> {
    await this.dataSource.query(
      `INSERT INTO event_attempts (message_id, attempt) VALUES ($1, $2)
       ON CONFLICT (message_id) DO UPDATE SET attempt = excluded.attempt, begun_at = now()`,
      [this.messageId, this.attempt],
    );
  }
}

/** Deletes the rows of events that became dead letters or were abandoned. */
export async function pruneAttempts(dataSource: DataSource): Promise<void> {
  await dataSource.query(
    `DELETE FROM event_attempts WHERE begun_at < now() - make_interval(days => $1)`,
    [KEPT_DAYS],
  );
}
