/** Builds with different formats cannot run side by side. 0.1.0 has format 1 (ADR 282). */
export const FORMAT = 2;

/**
 * Writes `FORMAT` into the table `migrations`, as its timestamp. So it runs before all other pending
 * migrations, and older builds refuse even a half-migrated database.
 */
export class MarkFormat0000000000002 {
  readonly name = 'MarkFormat0000000000002';

  async up(): Promise<void> {}

  async down(): Promise<void> {}
}
