import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can hide fields from customers. Existing topics hide none. */
export class AddCustomerTransform1798244170000 implements MigrationInterface {
  readonly name = 'AddCustomerTransform1798244170000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD customer_transform json`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP customer_transform`);
  }
}
