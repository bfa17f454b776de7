import { existsSync } from 'node:fs';

// Only a checkout has the sources. There the kit builds the server and itself first.
if (existsSync(new URL('../src/index.ts', import.meta.url))) {
  const { bringUpToDate } = await import('../../../scripts/ready-to-run.mjs');
  await bringUpToDate(['bundle', 'testing']);
}
await import('../dist/main.js');
