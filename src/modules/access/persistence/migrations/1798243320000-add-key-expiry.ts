import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The expiry of a key, whether it was announced, and the key's last use. */
export class AddKeyExpiry1798243320000 implements MigrationInterface {
  readonly name = 'AddKeyExpiry1798243320000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE keys ADD expires_at timestamptz, ADD last_used_at timestamptz,
        ADD expiry_announced boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE keys DROP expires_at, DROP last_used_at, DROP expiry_announced`,
    );
  }
}
