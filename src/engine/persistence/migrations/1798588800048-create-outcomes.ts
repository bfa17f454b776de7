import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The outcomes that queues have yet to publish. Their bytes count as failures
 * (docs/design/engine.md#outcomes).
 */
export class CreateOutcomes1798588800048 implements MigrationInterface {
  readonly name = 'CreateOutcomes1798588800048';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE outcomes (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        partition int NOT NULL,
        tenant bytea NOT NULL DEFAULT '',
        count int NOT NULL DEFAULT 1,
        -- A line of JSON for each outcome.
        lines text NOT NULL,
        stored_at timestamptz NOT NULL DEFAULT now(),
        -- When the topic has last refused them; -infinity: never.
        refused_at timestamptz NOT NULL DEFAULT '-infinity',
        error text
      );
      -- Most rows live for a moment, which is not worth their compression.
      ALTER TABLE outcomes ALTER lines SET STORAGE EXTERNAL;
      CREATE INDEX outcomes_in_turn ON outcomes (subscription_uid, refused_at, id);
      CREATE INDEX outcomes_failed ON outcomes (subscription_uid, stored_at) WHERE error IS NOT NULL;

      CREATE FUNCTION count_outcomes() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
      BEGIN
        INSERT INTO failure_bytes VALUES (
          coalesce(NEW.subscription_uid, OLD.subscription_uid), coalesce(NEW.tenant, OLD.tenant),
          coalesce(200 + octet_length(NEW.lines), 0) - coalesce(200 + octet_length(OLD.lines), 0));
        RETURN NULL;
      END $$;
      CREATE TRIGGER count_bytes AFTER INSERT OR UPDATE OR DELETE ON outcomes
        FOR EACH ROW EXECUTE FUNCTION count_outcomes()`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE outcomes; DROP FUNCTION count_outcomes`);
  }
}
