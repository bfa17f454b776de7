import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { startModules, testBed } from '../../../support/module-app.js';
import { RegistryStandIn } from '../../../support/registry-stand-in.js';
import { creatingCases } from './creating.js';
import { decodingCases } from './decoding.js';
import { exportingCases } from './exporting.js';
import { JobsApp } from './jobs-app.js';
import { workingCases } from './working.js';

let app: JobsApp;
let registry: RegistryStandIn;
let directory: string;

beforeAll(async () => {
  const bed = await testBed();
  directory = await mkdtemp(join(tmpdir(), 'millrace-jobs-'));
  registry = await RegistryStandIn.start();
  const settings = {
    ...registry.settings,
    storage: { dataDir: directory },
    files: { dir: directory, allowCidrs: ['127.0.0.0/8'] },
  };
  app = new JobsApp(await startModules(bed, ['batches'], settings), bed);
});

afterAll(async () => {
  await app.stop();
  await registry.close();
  await app.bed.database.drop();
  await rm(directory, { recursive: true });
});

creatingCases(() => app);
workingCases(() => app);
exportingCases(() => app);
decodingCases(
  () => app,
  () => registry,
);
