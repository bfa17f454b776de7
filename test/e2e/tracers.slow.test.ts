import { cp, mkdtemp, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';

import { npmPackages } from '../kafka/cached-tools.mjs';
import { useMillrace } from '../support/use-millrace.js';
import { EXPECTED_SPANS, spansOf, TRACED } from './support/traced-service.js';

const millrace = useMillrace();
const ROOT = resolve(import.meta.dirname, '../..');
const PACKAGES = ['dd-trace@5.138.0', '@sentry/node@11.27.0', 'kafkajs@2.2.4'];

// test/e2e/consumer-spans.slow.test.ts has OpenTelemetry.
describe('a tracer in a service with withMillrace', () => {
  let cwd: string;

  beforeAll(async () => {
    cwd = await mkdtemp(join(await npmPackages(...PACKAGES, '--ignore-scripts'), 'project-'));
    await cp(TRACED, cwd, { recursive: true });
    // Through a link, the client would load the repository's kafkajs, which is a second copy.
    const copy = (from: string, to: string) =>
      cp(join(ROOT, from), join(cwd, 'node_modules', to), { recursive: true });
    for (const name of ['package.json', 'dist'])
      await copy(`packages/client/${name}`, `@millrace/client/${name}`);
  }, 600_000);
  afterAll(() => rm(cwd, { recursive: true }));

  // dd-trace has no case with an own `fetch`, because it sees those requests.
  it.each([
    ['dd-trace', 'service.cjs', false],
    ['dd-trace', 'service.mjs', false],
    ['sentry', 'service.cjs', false],
    ['sentry', 'service.mjs', true],
    ['sentry', 'service.mjs', false],
  ] as const)(
    '%s sees the attempts of %s, and no polls (own fetch: %s)',
    async (tracer, service, usesFetch) => {
      const all = [`--import=./${tracer}.mjs`, service];
      expect(await spansOf(millrace(), all, { cwd, usesFetch })).toEqual(EXPECTED_SPANS);
    },
  );
});
