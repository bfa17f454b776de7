import { foreignBroker } from '../../../packages/broker/test/conformance/support/broker-under-test.js';
import { offsetAt } from '../../../packages/broker/test/conformance/support/offsets.js';
import { RawClient } from '../../../packages/broker/test/conformance/support/raw-client.js';
import { untilServed } from '../../../packages/broker/test/conformance/support/topics.js';
import { eventually } from '../../support/eventually.js';
import { madeReady } from './made-ready.js';

const LATEST = -1;
const READ_COMMITTED = 1;

/** `host:port` of the broker that the clients speak to; global-setup.mjs sees to it. */
export function brokerAddress(): string {
  return madeReady('MILLRACE_CLIENTS_BROKER');
}

async function withRawClient(use: (client: RawClient) => Promise<unknown>): Promise<void> {
  const client = await RawClient.open(foreignBroker(brokerAddress()));
  await use(client).finally(() => client.close());
}

/** Waits until the broker serves so many partitions. The controller answers a change before that. */
export const untilPartitions = (topic: string, count: number): Promise<void> =>
  withRawClient((client) => untilServed(client, topic, count));

/** Waits until partition 0 has no open transaction. A commit returns before its marker is written. */
export const untilTransactionsEnd = (topic: string): Promise<void> =>
  withRawClient((client) => {
    const endFor = async (isolationLevel: number): Promise<number> =>
      (await offsetAt(client, topic, { timestamp: LATEST, isolationLevel })).offset;
    return eventually(async () => (await endFor(0)) <= (await endFor(READ_COMMITTED)), Boolean);
  });
