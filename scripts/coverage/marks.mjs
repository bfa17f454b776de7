/**
 * Records which code runs. Each statement, function and branch has one byte in a file, and sets it
 * when it first runs. So all processes, threads and sandboxes share one record, and `kill -9` loses
 * nothing. Istanbul's own counters are in memory, and V8 writes its counters only at an exit.
 */
import libCoverage from 'istanbul-lib-coverage';
import { createInstrumenter } from 'istanbul-lib-instrument';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Istanbul begins a file with the definition of its counters, and one call of it. */
const PREAMBLE = /function cov_\w+\(\)[^]*?\bcov_\w+\(\);/;
/** The counter of a statement (`s[1]`), a function (`f[1]`) or one arm of a branch (`b[1][0]`). */
const COUNTER = /\bcov_\w+\(\)\.([sfb])\[(\d+)\](?:\[(\d+)\])?\+\+/g;

const markModule = (marksPath) => `
  import { openSync, readFileSync, writeSync } from 'node:fs';
  const file = openSync(${JSON.stringify(marksPath)}, 'r+');
  const marks = readFileSync(file);
  export function __mark(index) {
    if (marks[index] === 1) return;
    marks[index] = 1;
    writeSync(file, marks, index, 1, index);
  }
`;

/**
 * Rewrites TypeScript files in place, so that they record what runs.
 * @param paths relative to `folder`; the coverage has the same names
 * @returns a function that reads Istanbul's coverage map, in which each count is 0 or 1
 */
export function instrument(folder, paths) {
  const instrumenter = createInstrumenter({
    esModules: true,
    compact: false,
    parserPlugins: ['typescript', 'decorators-legacy'],
    generatorOpts: { retainLines: true },
  });
  const coverage = libCoverage.createCoverageMap();
  const counters = [];
  for (const path of paths) {
    const code = instrumenter
      .instrumentSync(readFileSync(join(folder, path), 'utf8'), path)
      .replace(PREAMBLE, '')
      .replaceAll(COUNTER, (_, kind, id, arm) => {
        counters.push({ path, kind, id, arm });
        return `__mark(${counters.length - 1})`;
      });
    coverage.addFileCoverage(instrumenter.lastFileCoverage());
    const up = '../'.repeat(path.split('/').length - 1) || './';
    writeFileSync(join(folder, path), `import { __mark } from '${up}mark.js'; ${code}`);
  }
  const marksPath = join(folder, 'marks');
  writeFileSync(marksPath, Buffer.alloc(counters.length));
  writeFileSync(join(folder, 'mark.ts'), markModule(marksPath));

  return function readCoverage() {
    const marks = readFileSync(marksPath);
    for (const [index, { path, kind, id, arm }] of counters.entries()) {
      const counts = coverage.fileCoverageFor(path)[kind];
      if (arm === undefined) counts[id] = marks[index];
      else counts[id][arm] = marks[index];
    }
    return coverage;
  };
}
