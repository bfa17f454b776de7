import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { recordsArrive } from './support/arriving-records.js';
import { describeOnce } from './support/describe-once.js';
import { producerProgram } from './support/producer-program.js';

const source = join(import.meta.dirname, 'producers');

describeOnce('what franz-go writes', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'millrace-producer-'));
    await promisify(execFile)('go', ['build', '-o', join(folder, 'produce'), '.'], { cwd: source });
  });
  afterAll(() => rm(folder, { recursive: true }));

  recordsArrive((...args) => producerProgram(join(folder, 'produce'))(...args));
});
