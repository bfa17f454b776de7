import { MillraceClient } from './client.js';
import { startInstallation, type Installation, type Layout } from './installation.js';

/** The project `split` sets it: see jest.config.mjs. */
declare const millraceLayout: Layout | undefined;

/** The layout in which this file runs. */
export const layout: Layout = typeof millraceLayout === 'undefined' ? 'together' : millraceLayout;

/**
 * Gives a test file its own installation, which starts before the first test and drains after the
 * last one.
 * @returns a function that returns its client; call it inside tests and hooks
 */
export function useMillrace(): () => MillraceClient {
  let installation: Installation | undefined;
  let client: MillraceClient;

  beforeAll(async () => {
    installation = await startInstallation(layout);
    client = new MillraceClient(installation);
  });
  afterAll(() => installation?.stop());
  return () => client;
}
