import { Inject, Injectable, Logger, type BeforeApplicationShutdown } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { waitAtMost } from '#common/async/wait.js';
import { prepared } from '#common/database/session.js';
import { messageOf } from '#common/errors/message-of.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type {
  Claim,
  Claimed,
  ClaimId,
  ClaimStore,
  HeldClaim,
  Receipt,
} from '../publishing/deduplication/ports.js';

/** A statement takes no further request beyond this number of claims. */
const CLAIMS_PER_STATEMENT = 4_000;
const RECEIPTS_PER_STATEMENT = 1_000;
const SAVE_AFTER_MS = 20;
const SAVE_AGAIN_AFTER_MS = 1_000;
const LAST_SAVE_WITHIN_MS = 1_000;
const EXPIRED_PER_STATEMENT = 5_000;

/** All processes insert in the order of the keys, so they cannot deadlock. */
const CLAIM = prepared(
  'claim',
  `WITH won AS (
    INSERT INTO claims (key, attempt, expires_at, from_offset, window_seconds, partition,
      event_index, fingerprint, event_id)
    SELECT key, ($1::uuid[])[request], now() + seconds * interval '1 second', from_offset, seconds,
      partition, event_index, fingerprint, event_id
    FROM unnest($2::int[], $3::uuid[], $4::bigint[], $5::int[], $6::int[], $7::int[], $8::uuid[],
      $9::text[])
      AS wanted(request, key, from_offset, seconds, partition, event_index, fingerprint, event_id)
    ORDER BY key, request
    ON CONFLICT (key) DO NOTHING
    RETURNING attempt
  )
  SELECT attempt, count(*)::int AS won FROM won GROUP BY attempt`,
);

const FIND = `
  SELECT replace(key::text, '-', '') AS key, attempt, event_index AS index, partition,
    from_offset::float8 AS "fromOffset", window_seconds AS "windowSeconds", event_id AS "eventId",
    replace(fingerprint::text, '-', '') AS fingerprint,
    (extract(epoch FROM now() - expires_at)::float8 + window_seconds) * 1000 AS "ageMs"
  FROM claims WHERE key = ANY($1::uuid[])`;

/** Only deletions lock a claim, so a locked one is about to go anyway. */
const RELEASE = `
  DELETE FROM claims WHERE ctid = ANY(ARRAY(
    SELECT claims.ctid FROM claims JOIN unnest($1::uuid[], $2::uuid[]) AS named(key, attempt)
      USING (key, attempt)
    FOR UPDATE OF claims SKIP LOCKED
  ))`;

const SAVE_RECEIPTS = prepared(
  'save-receipts',
  `INSERT INTO receipts (attempt, expires_at, places)
  SELECT attempt, now() + seconds * interval '1 second', places
  FROM json_to_recordset($1) AS saved(attempt uuid, seconds int, places json)
  ON CONFLICT (attempt) DO NOTHING`,
);

/** Rows stay a minute longer, for repeats that arrived within the window and still wait. */
const removalFrom = (table: string): string => `
  DELETE FROM ${table} WHERE ctid = ANY(ARRAY(
    SELECT ctid FROM ${table} WHERE expires_at < now() - interval '1 minute'
    ORDER BY expires_at LIMIT ${EXPIRED_PER_STATEMENT} FOR UPDATE SKIP LOCKED
  ))`;

type StoredPlace = readonly [partition: number, offset: number, leaderEpoch: number] | null;

interface ReceiptRow {
  readonly attempt: string;
  readonly places: readonly StoredPlace[];
}

interface ClaimRow extends Omit<HeldClaim, 'eventId' | 'fingerprint' | 'place'> {
  readonly eventId: string | null;
  readonly fingerprint: string | null;
}

interface WaitingRequest {
  readonly attempt: string;
  readonly claims: readonly Claim[];
  readonly resolve: (claimed: Claimed) => void;
  readonly reject: (error: unknown) => void;
}

/** An array of values that need no quotes. The driver would escape each of them. */
const arrayOf = (values: readonly (string | number)[]): string => `{${values.join(',')}}`;

function parametersOf(requests: readonly WaitingRequest[]): unknown[] {
  const claims = requests.flatMap((request) => request.claims);
  return [
    arrayOf(requests.map(({ attempt }) => attempt)),
    arrayOf(requests.flatMap((request, at) => request.claims.map(() => at + 1))),
    arrayOf(claims.map(({ identity }) => identity.key)),
    arrayOf(claims.map(({ fromOffset }) => fromOffset)),
    arrayOf(claims.map(({ identity }) => identity.windowSeconds)),
    arrayOf(claims.map(({ partition }) => partition)),
    arrayOf(claims.map(({ index }) => index)),
    arrayOf(claims.map(({ identity }) => identity.fingerprint ?? 'NULL')),
    claims.map(({ identity }) => identity.eventId),
  ];
}

const heldClaimOf = (row: ClaimRow, place: StoredPlace | undefined): HeldClaim => ({
  ...row,
  eventId: row.eventId ?? undefined,
  fingerprint: row.fingerprint ?? undefined,
  place: place ? { partition: place[0], offset: place[1], leaderEpoch: place[2] } : undefined,
});

/** Claims in Postgres. Requests that arrive during a statement share the next one (group commit). */
@Injectable()
export class PostgresClaimStore implements ClaimStore, BeforeApplicationShutdown {
  private readonly logger = new Logger('Deduplication');
  private readonly waiting: WaitingRequest[] = [];
  private isClaiming = false;
  /** In an outage, nothing is claimed, so this list does not grow. */
  private readonly receipts: Receipt[] = [];
  private isSaveFailing = false;
  private readonly saving = new PeriodicTask({
    run: () => this.saveReceipts(),
    pauseMs: () => (this.isSaveFailing ? SAVE_AGAIN_AFTER_MS : SAVE_AFTER_MS),
    isNeeded: () => this.receipts.length > 0,
    onError: (error, failures) => {
      this.isSaveFailing = true;
      if (failures === 1) this.logger.warn(`Cannot save receipts yet: ${messageOf(error)}`);
    },
  });

  constructor(
    @InjectDataSource('ingest') private readonly dataSource: DataSource,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** A repeat finds an event without a receipt in the log, so this need not wait for long. */
  async beforeApplicationShutdown(): Promise<void> {
    const lastSave = this.saving.stop().then(() => this.saving.run());
    await waitAtMost(LAST_SAVE_WITHIN_MS, lastSave);
  }

  claim(attempt: string, claims: readonly Claim[]): Promise<Claimed> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ attempt, claims, resolve, reject });
      if (this.isClaiming) return;
      this.isClaiming = true;
      setImmediate(() => void this.claimWaiting());
    });
  }

  async find(keys: readonly string[]): Promise<readonly HeldClaim[]> {
    const rows: ClaimRow[] = await this.dataSource.query(FIND, [keys]);
    if (rows.length === 0) return [];
    const receipts: ReceiptRow[] = await this.dataSource.query(
      'SELECT attempt, places FROM receipts WHERE attempt = ANY($1::uuid[])',
      [[...new Set(rows.map(({ attempt }) => attempt))]],
    );
    const placesOf = new Map(receipts.map(({ attempt, places }) => [attempt, places]));
    return rows.map((row) => heldClaimOf(row, placesOf.get(row.attempt)?.[row.index]));
  }

  async release(claims: readonly ClaimId[]): Promise<void> {
    if (claims.length === 0) return;
    const columns = [claims.map(({ key }) => key), claims.map(({ attempt }) => attempt)];
    await this.dataSource.query(RELEASE, columns);
  }

  confirm(receipt: Receipt): void {
    this.receipts.push(receipt);
    this.saving.start();
  }

  /** Removes the rows whose window has ended, until none is left or the signal aborts. */
  async removeExpired(stopped: AbortSignal): Promise<void> {
    for (const table of ['claims', 'receipts']) {
      for (let removed = Infinity; removed >= EXPIRED_PER_STATEMENT && !stopped.aborted;) {
        [, removed] = await this.dataSource.query<[unknown, number]>(removalFrom(table));
      }
    }
  }

  /** The size of claims and receipts on disk, with their indexes. */
  async bytes(): Promise<number> {
    const [{ bytes }] = await this.dataSource.query<[{ bytes: number }]>(
      `SELECT (pg_total_relation_size('claims') + pg_total_relation_size('receipts'))::float8 AS bytes`,
    );
    return bytes;
  }

  private async claimWaiting(): Promise<void> {
    while (this.waiting.length > 0) {
      const requests = this.takeWaiting();
      const sentAt = this.clock.monotonicMs();
      try {
        const rows: { attempt: string; won: number }[] = await this.dataSource.query(
          CLAIM,
          parametersOf(requests),
        );
        const wonBy = new Map(rows.map(({ attempt, won }) => [attempt, won]));
        for (const { attempt, resolve } of requests)
          resolve({ won: wonBy.get(attempt) ?? 0, sentAt });
      } catch (error) {
        // If Postgres is silent, the requests behind these must not wait for another timeout.
        for (const { reject } of [...requests, ...this.waiting.splice(0)]) reject(error);
      }
    }
    this.isClaiming = false;
  }

  private takeWaiting(): readonly WaitingRequest[] {
    let count = 0;
    for (let claims = 0; claims < CLAIMS_PER_STATEMENT && count < this.waiting.length; count += 1) {
      claims += this.waiting[count]!.claims.length;
    }
    return this.waiting.splice(0, count);
  }

  private async saveReceipts(): Promise<void> {
    for (let left = this.receipts.length; left > 0; left -= RECEIPTS_PER_STATEMENT) {
      const rows = this.receipts.slice(0, RECEIPTS_PER_STATEMENT).map((receipt) => ({
        attempt: receipt.attempt,
        seconds: receipt.windowSeconds,
        places: receipt.places.map((at) => at && [at.partition, at.offset, at.leaderEpoch]),
      }));
      await this.dataSource.query(SAVE_RECEIPTS, [JSON.stringify(rows)]);
      this.receipts.splice(0, rows.length);
    }
    this.isSaveFailing = false;
  }
}
