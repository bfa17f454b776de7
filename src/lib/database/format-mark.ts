/** Builds with different formats cannot run side by side. 0.1.0 has format 1, and 0.2.0 format 2 (ADR 282). */
export const FORMAT = 3;

/**
 * Writes a format into the table `migrations`, as its timestamp. So it runs before all other pending
 * migrations, and older builds refuse even a half-migrated database.
 */
class MarkFormat0000000000002 {
  readonly name: string = 'MarkFormat0000000000002';

  async up(): Promise<void> {}

  async down(): Promise<void> {}
}

class MarkFormat0000000000003 extends MarkFormat0000000000002 {
  override readonly name = 'MarkFormat0000000000003';
}

/** The first migrations of each schema: one for each format up to `FORMAT`. */
export const formatMarks = [MarkFormat0000000000002, MarkFormat0000000000003];
