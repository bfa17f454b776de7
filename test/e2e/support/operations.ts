import type { OperationState } from '../../../src/kafka/contracts/delivery-shapes.js';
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
