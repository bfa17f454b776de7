import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { Answer, MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';

/** Waits until the operation of a 202 response is done. */
export function finished(millrace: MillraceClient, started: Answer): Promise<OperationState> {
  expect(started).toMatchObject({ status: 202 });
  return eventually(
    () => millrace.must<OperationState>('GET', started.location!),
    ({ status }) => status === 'done',
  );
}

/** Makes the dry run of a seek or redrive. @returns a function that confirms it */
export async function dryRun(millrace: MillraceClient, path: string, choice: object = {}) {
  const json = { ...choice, dryRun: true };
  const { confirmation } = await millrace.must<{ confirmation: string }>('POST', path, { json });
  return () => millrace.call('POST', path, { json: { confirmation } });
}
