import { transformFileSync } from '@swc/core';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { instrument } from '../../scripts/coverage/marks.mjs';

const PROGRAM = `
  function unused(): void {}
  function die(): void { process.kill(process.pid, 'SIGKILL'); }
  switch (process.argv[2]) {
    case 'exit': break;
    case 'never': unused(); break;
    case 'kill': die();
  }
`;

describe('coverage', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'millrace-marks-'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('has what any process ran, also a killed one, and nothing else', () => {
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    for (const name of ['main.ts', 'unloaded.ts']) writeFileSync(join(folder, name), PROGRAM);
    const readCoverage = instrument(folder, ['unloaded.ts', 'main.ts']);
    for (const path of [join(folder, 'main'), join(folder, 'mark')])
      writeFileSync(`${path}.js`, transformFileSync(`${path}.ts`).code);

    const run = (how: string) => spawnSync(process.execPath, ['main.js', how], { cwd: folder });
    expect(run('exit').status).toBe(0);
    expect(run('kill').signal).toBe('SIGKILL');

    const coverage = readCoverage();
    const { f: functions, b: branches } = coverage.fileCoverageFor('main.ts');
    expect(Object.values(functions)).toEqual([0, 1]);
    expect(Object.values(branches)).toEqual([[1, 0, 1]]);
    expect(new Set(Object.values(coverage.fileCoverageFor('unloaded.ts').s))).toEqual(new Set([0]));
  });
});
