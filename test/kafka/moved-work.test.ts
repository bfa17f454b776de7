import { expectWorkToMove } from '../support/move-with-work.js';
import { startApacheKafka } from './apache-kafka.mjs';

const TIME_LIMIT_MS = 900_000;
const JVM = ['-Xmx1g', '-XX:TieredStopAtLevel=1'];
/** The copies must not depend on Kafka's usual defaults. */
const DEFAULTS = ['compression.type=zstd', 'log.message.timestamp.type=LogAppendTime'];

describe('a move to Apache Kafka and another Postgres', () => {
  it(
    'lets the work of every module go on',
    async () => {
      const kafka = await startApacheKafka(JVM, DEFAULTS);
      try {
        await expectWorkToMove(kafka.address, 'together');
      } finally {
        await kafka.stop();
      }
    },
    TIME_LIMIT_MS,
  );
});
