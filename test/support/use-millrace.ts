import { MillraceClient } from './client.js';
import { startInstallation, type Installation, type Layout } from './installation.js';
import { RegistryStandIn } from './registry-stand-in.js';

/** The layout in which this file runs. */
export const layout: Layout =
  process.env['MILLRACE_TEST_LAYOUT'] === 'split' ? 'split' : 'together';

let isUsed = false;
let client: MillraceClient;
let standIn: RegistryStandIn;

/** The schema registry of the installation of `useMillrace`. Call it inside tests and hooks. */
export const registry = (): RegistryStandIn => standIn;

/**
 * Gives a test file its own installation, which starts before the first test and drains after the
 * last one. The test files that it imports share that installation. Call it at the top of the file.
 * @returns a function that returns its client; call it inside tests and hooks
 */
export function useMillrace(): () => MillraceClient {
  if (!isUsed) {
    let installation: Installation | undefined;
    beforeAll(async () => {
      standIn = await RegistryStandIn.start();
      installation = await startInstallation(layout, { env: standIn.env });
      client = new MillraceClient(installation);
    });
    afterAll(async () => {
      await installation?.stop();
      await standIn.close();
    });
  }
  isUsed = true;
  return () => client;
}
