import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The claims of deduplicated events, and one receipt for all events of a request
 * (docs/design/publishing.md). Neither is ever updated. `key` and `fingerprint` are hashes: `uuid`
 * is Postgres's type for 16 bytes. `places` is not compressed, so that Postgres can read a part of
 * it. `claim_counts` has the number of each tenant's claims by the time at which they have expired.
 */
export class AddClaims1798243380000 implements MigrationInterface {
  readonly name = 'AddClaims1798243380000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE claims (
        key uuid PRIMARY KEY,
        attempt uuid NOT NULL,
        expires_at timestamptz NOT NULL,
        from_offset bigint NOT NULL,
        window_seconds integer NOT NULL,
        partition integer NOT NULL,
        event_index integer NOT NULL,
        fingerprint uuid,
        event_id text
      );
      CREATE INDEX claims_by_expiry ON claims (expires_at);
      CREATE TABLE receipts (
        attempt uuid PRIMARY KEY,
        expires_at timestamptz NOT NULL,
        places bytea NOT NULL
      );
      ALTER TABLE receipts ALTER places SET STORAGE EXTERNAL;
      CREATE INDEX receipts_by_expiry ON receipts (expires_at);
      CREATE TABLE claim_counts (
        tenant text NOT NULL,
        expires_at timestamptz NOT NULL,
        claims bigint NOT NULL,
        PRIMARY KEY (tenant, expires_at)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE claims, receipts, claim_counts`);
  }
}
