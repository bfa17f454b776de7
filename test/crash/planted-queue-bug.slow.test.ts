import { answerBeforeCommit } from './support/planted-bugs.js';
import { killAfterUnsavedAck, useMillrace } from './support/queue-outages.js';

describe('the checker of queues', () => {
  useMillrace(answerBeforeCommit);

  it('detects a planted bug: an ack that is answered before its commit', async () => {
    const faults = [expect.stringContaining('came back')];
    expect(await killAfterUnsavedAck()).toEqual({ status: 200, faults });
  });
});
