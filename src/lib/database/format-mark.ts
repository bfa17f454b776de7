/**
 * Builds with different formats cannot run side by side (ADR 282). 0.4.0 has format 3, and has used
 * the number 4 for a mark. 0.5.0 has format 5.
 */
export const FORMAT = 6;
/** A build refuses to start on data that has a higher mark. Its running processes go on. */
export const NEWEST_MARK = 6;

/**
 * Writes a mark into the table `migrations`, as its timestamp. So it runs before all other pending
 * migrations, and older builds refuse even a half-migrated database.
 */
class MarkFormat0000000000005 {
  readonly name = 'MarkFormat0000000000005';

  async up(): Promise<void> {}
}

class MarkFormat0000000000006 {
  readonly name = 'MarkFormat0000000000006';

  async up(): Promise<void> {}
}

/** The first migrations of each schema. A new mark is added, and the former ones stay. */
export const formatMarks = [MarkFormat0000000000005, MarkFormat0000000000006];
