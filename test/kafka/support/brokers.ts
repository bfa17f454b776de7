import { foreignKafka } from '../../support/kafka-groups.js';
import { untilPasses } from '../../support/until-passes.js';

/** Waits until a cluster has a broker for each of its addresses. */
export async function untilBrokersServe(addresses: readonly string[]): Promise<void> {
  const admin = foreignKafka(addresses).admin();
  const assertAll = async () => {
    await admin.connect();
    const { length } = (await admin.describeCluster()).brokers;
    if (length < addresses.length) throw new Error(`Only ${length} brokers have started.`);
  };
  await untilPasses(assertAll, 300).finally(() => admin.disconnect());
}
