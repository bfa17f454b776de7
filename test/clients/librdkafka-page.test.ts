import { KAFKA_PAGE, readPages } from '../docs/support/blocks.js';
import { runPage } from '../docs/support/run-page.js';
import { describeOnce } from './support/describe-once.js';
import { madeReady } from './support/made-ready.js';

const PAGE_MS = 600_000;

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
