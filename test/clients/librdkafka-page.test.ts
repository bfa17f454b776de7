import { KAFKA_PAGE, readPages } from '../docs/support/blocks.js';
import { runPage } from '../docs/support/run-page.js';
import { madeReady } from './support/made-ready.js';

const PAGE_MS = 600_000;
/** The page starts its own broker, so the run on Apache Kafka would only repeat this test. */
const describeOnce = process.env.KAFKA_CONFORMANCE_BROKERS ? describe.skip : describe;

describeOnce(KAFKA_PAGE, () => {
  it(
    'works as written',
    async () => {
      const { blocks } = readPages().find(({ path }) => path === KAFKA_PAGE)!;
      const variables = { RDKAFKA: madeReady('MILLRACE_CLIENTS_LIBRDKAFKA') };
      await expect(runPage(blocks, variables)).resolves.toBeUndefined();
    },
    PAGE_MS,
  );
});
