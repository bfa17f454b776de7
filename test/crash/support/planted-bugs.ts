import type { Plant } from './planted-copy.js';

/** A bug, and what the checker of webhooks must say about it. */
export interface Bug {
  readonly name: string;
  readonly plant: Plant;
  /** The fault that the checker must find, and its subscription. */
  readonly fault: RegExp;
  /** Whether it can share a run: no other such bug causes its fault, or prevents it. */
  readonly sharesRun?: true;
}

/** The bugs of planted-webhook-bugs.slow.test.ts. */
export const webhookBugs: readonly Bug[] = [
  {
    name: 'a floor that passes what is not settled',
    plant: {
      file: 'engine/runtime/partition-owner.js',
      text: 'if (bound !== undefined && bound < floor) floor = bound;',
      becomes: '',
    },
    fault: /: lost/,
  },
  {
    name: 'a restart at the end of the log',
    plant: {
      file: 'engine/core/reconcile.js',
      text: 'if (stored === undefined)',
      becomes: 'if (stored !== null)',
    },
    fault: /^busy-.*: lost/m,
  },
  {
    name: 'a position behind the others that is forgotten at a restart',
    plant: {
      file: 'engine/core/lane.js',
      text: 'row === undefined ? startOffset : row.fromOffset',
      becomes: 'row === undefined ? startOffset : null',
    },
    fault: /^slow-.*: lost/m,
    sharesRun: true,
  },
  {
    name: 'blocked events that are forgotten at a restart',
    plant: {
      file: 'engine/persistence/pending-records.js',
      text: 'PENDING_IN_RANGE}) AS e',
      becomes: `PENDING_IN_RANGE}) AS e WHERE e.state <> 'queued'`,
    },
    fault: /^stuck-.*: lost/m,
  },
  {
    name: 'blocked events that do not wait for their key after a restart',
    plant: {
      file: 'engine/core/lane/lane-contents.js',
      text: 'this.isOrdered(recordKey) || (isManualRetry &&',
      becomes: '(isManualRetry &&',
    },
    fault: /^stuck-.*: order/m,
    sharesRun: true,
  },
  {
    name: 'dead letters that are dropped',
    plant: {
      file: 'engine/core/lane/lane-outcomes.js',
      text: 'delivery.deadLetter(error);',
      becomes: 'return this.contents.close(delivery);',
    },
    fault: /^hopeless-.*: lost.*tried [1-9]/m,
    sharesRun: true,
  },
];

/** A queue that answers an ack before the ack is stored. */
export const answerBeforeCommit: Plant = {
  file: 'modules/queues/leasing/runtime/settling.js',
  text: 'await this.services.save(names)',
  becomes: '(void this.services.save(names), true)',
};

/** Every planted bug. test/architecture/planted-bugs.test.ts checks that its text still exists. */
export const plants: readonly Plant[] = [
  ...webhookBugs.map(({ plant }) => plant),
  answerBeforeCommit,
];
