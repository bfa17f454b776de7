#!/usr/bin/env node
import { existsSync } from 'node:fs';

// Only a checkout has the sources. There the command builds itself when they have changed.
if (existsSync(new URL('../src/main.ts', import.meta.url))) {
  const { buildCommandLine } = await import('../../../scripts/ready-to-run.mjs');
  await buildCommandLine();
}
await import('../dist/main.js');
