/** The cheap parts of the generated reference. test/docs/site.slow.test.ts checks all of them. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { declared } from '#lib/config/declared-variables.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const VARIABLE = /(?<=')(?:MILLRACE|KAFKA|DATABASE|SCHEMA_REGISTRY|OTEL)(?:_[A-Z]+)+(?=')/g;
const OF_THE_CLIENT = ['MILLRACE_URL', 'MILLRACE_API_KEY', 'MILLRACE_WEBHOOK_SECRET'];

function check(...args: string[]) {
  const command = [join(root, 'scripts/reference/main.mjs'), '--check', ...args];
  const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
  return { status, stderr };
}

describe('the generated reference', () => {
  it('matches the code', () => {
    expect(check('cli', 'errors', 'settings')).toEqual({ status: 0, stderr: '' });
  });

  it('is stale if a page differs or is left over', () => {
    const folder = mkdtempSync(join(tmpdir(), 'millrace-reference-'));
    try {
      mkdirSync(join(folder, 'settings'));
      for (const page of ['settings.md', 'settings/old.md']) writeFileSync(join(folder, page), '#');
      expect(check('--folder', folder, 'settings')).toEqual({
        status: 1,
        stderr: expect.stringMatching(/settings.md is stale.*\nsettings\/old.md is stale/),
      });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('has every variable that the configuration names', () => {
    const named = readSources(root, 'src/lib/config')
      .filter(({ path }) => !path.endsWith('.spec.ts'))
      .flatMap(({ text }) => text.match(VARIABLE) ?? []);
    expect(new Set(named.filter((name) => !(name in declared)))).toEqual(new Set(OF_THE_CLIENT));
  });
});
