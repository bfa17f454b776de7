import { useMillrace } from '../support/use-millrace.js';
import { EXPECTED_SPANS, spansOf } from './support/traced-service.js';

const millrace = useMillrace();

// test/e2e/tracers.slow.test.ts has dd-trace and Sentry.
describe('OpenTelemetry in a service with withMillrace', () => {
  it.each([
    ['service.cjs', false],
    ['service.mjs', false],
    ['service.mjs', true],
  ])('sees the attempts of %s, and no polls (own fetch: %s)', async (service, usesFetch) => {
    const node = ['--import=./opentelemetry.mjs', service];
    expect(await spansOf(millrace(), node, { usesFetch })).toEqual(EXPECTED_SPANS);
  });
});
