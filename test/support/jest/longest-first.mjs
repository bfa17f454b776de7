import Sequencer from '@jest/test-sequencer';

/** Test files by how long they take, the longest first. */
const ORDER = [
  /\/((slow-)?pages\.long\.test|groups\/[\w-]+\.test|(three-brokers|batches\.long|kill-parts|backup\.long)\.test|sqs\/clients\.test|planted-webhook-bugs\.long\.test|power-cut\.spec)\.ts$/,
  /\/(test\/(docs|crash)\/.*\.long|bad-peers\.long)\.test\.ts$/,
  /\.long\.test\.ts$/,
  /\/test\/crash\/[^/]+$|(-package|\/boundaries|e2e\/kafka-commands)\.test\.ts$/,
  /\/test\/e2e\//,
  /\/(full-disk|jobs|outbox|generated-clients)\.test\.ts$|\/test\/modules\/(queues|webhooks)\//,
  /\.test\.ts$/,
  /./,
];

const rankOf = ({ path }) => ORDER.findIndex((kind) => kind.test(path.replaceAll('\\', '/')));

const isSplit = ({ context }) => context.config.globals.millraceLayout === 'split';

/** This file allows no 503. Millrace rightly returns one if a split start leaves it no processor time. */
const needsCalm = ({ path }) => path.endsWith('sqs.long.test.ts');

/** Spreads some tests evenly among others. */
const spread = (some, others) =>
  [some, others]
    .flatMap((tests) => tests.map((test, index) => ({ test, at: index / tests.length })))
    .sort((one, other) => one.at - other.at)
    .map(({ test }) => test);

/**
 * Starts the longest files first, so that short ones fill the end of a run. In a fresh clone, Jest
 * knows only the sizes of the files, and some of the longest are small. A file with a process
 * per module starts eleven programs, so those files are kept apart.
 */
export default class LongestFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests).sort((one, other) => rankOf(one) - rankOf(other));
    const others = sorted.filter((test) => !isSplit(test));
    const specs = others.filter((test) => rankOf(test) === ORDER.length - 1);
    const files = others.filter((test) => !specs.includes(test) && !needsCalm(test));
    return [...spread(sorted.filter(isSplit), files), ...others.filter(needsCalm), ...specs];
  }
}
