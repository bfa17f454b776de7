import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The encrypted secret of a key that signs SQS requests. */
export class AddSecretAccessKeys1798243550010 implements MigrationInterface {
  readonly name = 'AddSecretAccessKeys1798243550010';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE keys ADD encrypted_secret_access_key text`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE keys DROP encrypted_secret_access_key`);
  }
}
