import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Defines the tests of all other files in a folder. They then share one installation, whose start
 * costs more than most of them.
 */
export async function importGroup(folder: string): Promise<void> {
  const members = readdirSync(folder).filter(
    (name) => name.endsWith('.test.ts') && name !== 'group.test.ts',
  );
  for (const name of members.sort()) await import(join(folder, name));
}
