import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { boundaryRules } from './boundary-rules.js';
import { violationsIn } from './support/cruise.js';

const projectRoot = resolve(import.meta.dirname, '../..');
const fixtures = join(import.meta.dirname, 'fixtures');
const names = [...new Set(boundaryRules.map(({ name }) => name!))];

describe('boundaries', () => {
  // It parses the whole tree while the checks and other tests use the same processors.
  it('holds in the source', async () => {
    expect(await violationsIn(projectRoot)).toEqual([]);
  }, 900_000);

  it.each(names)('is turned red by a violation of %s', async (rule) => {
    const fixture = join(fixtures, rule);
    expect(existsSync(fixture)).toBe(true);
    const found = await violationsIn(fixture);
    expect(found.map((violation) => violation.rule)).toContain(rule);
  });

  it('has no fixture without a rule', () => {
    expect(readdirSync(fixtures).filter((folder) => !names.includes(folder))).toEqual([]);
  });
});
