import type { MigrationInterface, QueryRunner } from 'typeorm';

const groupFailure = (group: string, isChanged: string, onEnd = ''): string => `
  CREATE OR REPLACE FUNCTION group_failure() RETURNS trigger
  LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
  BEGIN
    IF NEW.error IS NULL OR NEW.summary IS NULL THEN
      NEW.failure_group := NULL;
      ${onEnd}
    ELSIF OLD.failure_group IS NULL OR ${isChanged} THEN
      NEW.failure_group := ${group};
      NEW.last_failed_at := now();
      IF NEW.failure_group IS DISTINCT FROM OLD.failure_group THEN
        NEW.first_failed_at := now();
      END IF;
    ELSIF NEW.attempts > OLD.attempts OR (NEW.state = 'dead' AND OLD.state <> 'dead') THEN
      NEW.last_failed_at := now();
    END IF;
    RETURN NEW;
  END $$`;

const FORMER_GROUP = 'failure_group(NEW.summary, NEW.error)';
const ERROR_CHANGED = 'NEW.error::text <> OLD.error::text';

/**
 * The writer of an error names its cause. A row without one keeps the rule of 0.2.0
 * (docs/design/engine.md#failure-groups).
 */
export class StoreFailureCauses1798588800095 implements MigrationInterface {
  readonly name = 'StoreFailureCauses1798588800095';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE pending_records ADD cause text');
    await runner.query(
      groupFailure(
        `CASE WHEN NEW.cause IS NULL THEN ${FORMER_GROUP} ELSE left(encode(sha256(convert_to(
          concat(NEW.cause, readable(NEW.summary) ->> 'type'), 'UTF8')), 'hex'), 16) END`,
        `${ERROR_CHANGED} OR NEW.cause IS DISTINCT FROM OLD.cause`,
        'IF NEW.error IS NULL THEN NEW.cause := NULL; END IF;',
      ),
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(groupFailure(FORMER_GROUP, ERROR_CHANGED));
    await runner.query('ALTER TABLE pending_records DROP cause');
  }
}
