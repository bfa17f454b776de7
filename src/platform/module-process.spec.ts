import { readFileSync } from 'node:fs';

import { moduleFlags } from './module-process.js';

const { scripts } = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
) as { scripts: Record<string, string> };

const flagsOf = (script: string): string[] =>
  scripts[script]!.split(' ').filter((word) => word.startsWith('--'));

describe("a module's process", () => {
  it('gets the heap flags of npm start, and not the debugger of its parent', () => {
    expect(moduleFlags(['--inspect=9229', ...flagsOf('start:split')])).toEqual([
      '--enable-source-maps',
      ...flagsOf('start'),
    ]);
  });
});
