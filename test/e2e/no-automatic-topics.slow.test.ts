import { startBroker } from 'millrace-broker';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { MillraceClient } from '../support/client.js';
import { startInstallation } from '../support/installation.js';
import { testEveryCommand, withOptions } from './support/nest-clients.js';

describe('commands on a broker that creates no topics', () => {
  let rest: MillraceClient;
  const toStop: (() => Promise<unknown>)[] = [];
  beforeAll(async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'millrace-no-auto-'));
    toStop.push(() => rm(dataDir, { recursive: true, force: true }));
    const broker = await startBroker({ dataDir, autoCreateTopics: false });
    toStop.push(() => broker.stop());
    const installation = await startInstallation('together', { kafka: `127.0.0.1:${broker.port}` });
    toStop.push(() => installation.stop());
    rest = new MillraceClient(installation);
  });
  afterAll(async () => {
    for (const stop of toStop.toReversed()) await stop();
  });
  testEveryCommand(() => rest, [withOptions]);
});
