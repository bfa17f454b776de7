import { expectWorkToMove } from '../support/move-with-work.js';
import { startRestorableKafka } from '../support/restorable-kafka.js';

const TIME_LIMIT_MS = 600_000;

describe('a move to another broker, and then to another Postgres', () => {
  it(
    'lets the work of every module go on',
    async () => {
      const kafka = await startRestorableKafka();
      try {
        await expectWorkToMove(kafka.address, 'in turn');
      } finally {
        await kafka.stop();
      }
    },
    TIME_LIMIT_MS,
  );
});
