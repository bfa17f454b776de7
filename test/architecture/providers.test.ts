import { readFileSync } from 'node:fs';

import { providerNames } from '#modules/sources/domain/providers.js';

// The enums are generated from the table, and the compiler checks the console's list against them.
it('docs/reference/sources.md has one row for each provider', () => {
  const page = readFileSync(new URL('../../docs/reference/sources.md', import.meta.url), 'utf8');
  const section = page.split('\n## Providers\n')[1]!.split('\n#')[0]!;
  expect(section.match(/(?<=^\| `)\w+/gm)).toEqual(['provider', ...providerNames]);
});
