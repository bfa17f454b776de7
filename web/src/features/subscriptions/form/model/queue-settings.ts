import { ORDERINGS, RAW, RECORD_HEADERS, RETENTION } from './common-settings';
import { flowGroups } from './flow-settings';
import type { Group } from './setting';

/** The settings of a queue. */
export const QUEUE: readonly Group[] = [
  {
    settings: [
      {
        path: 'queue.leaseSeconds',
        label: 'Lease (seconds)',
        hint: 'How long a job stays reserved for its worker.',
        type: 'number',
      },
      {
        path: 'queue.retry.maxAttempts',
        label: 'Max attempts',
        hint: 'After this many failures, the job is dead. Or "unlimited".',
        type: 'limit',
        whenEmpty: 10,
      },
      { path: 'queue.ordering', label: 'Order', choices: ORDERINGS },
      { path: 'queue.priorities', label: 'Run jobs by their priority', type: 'flag' },
    ],
  },
  {
    title: 'Delays, limits and headers',
    settings: [
      {
        path: 'queue.delaySeconds',
        label: 'Delay (seconds)',
        hint: 'How long a new job is delayed. The topic must keep it that long.',
        type: 'number',
      },
      {
        path: 'queue.retry.backoffSeconds',
        label: 'Retry backoff (seconds)',
        hint: 'Separated by commas, or "none". The last one is repeated.',
        type: 'numbers',
      },
      {
        path: 'queue.retry.maxLostLeases',
        label: 'Max lost leases',
        hint: 'After this many crashes, the job is dead. Or "attempts": each counts as one.',
        type: 'limit',
        nullWord: 'attempts',
        whenEmpty: 3,
      },
      {
        path: 'queue.breakerThreshold',
        label: 'Circuit breaker opens after',
        hint: 'So many different jobs that fail in a row. Empty: 10,000, or 5 for a consumer group.',
        type: 'number',
      },
      {
        path: 'queue.concurrency',
        label: 'Concurrency',
        hint: 'How many jobs can run at once, across all workers.',
        type: 'number',
      },
      {
        path: 'queue.maxPerSecond',
        label: 'Jobs per second',
        hint: 'Empty: no limit.',
        type: 'number',
      },
      {
        path: 'queue.deadLetterTopic',
        label: 'Move dead jobs to',
        hint: 'The name of another topic. Empty: they stay in the queue.',
      },
      {
        path: 'queue.outcomeTopic',
        label: 'Publish outcomes to',
        hint: 'Another topic. It gets an event for each job that ends.',
      },
      {
        path: 'queue.shareOutcomes',
        label: 'Tenants may read the outcomes',
        type: 'flag',
      },
      {
        path: 'queue.resultSeconds',
        label: 'Keep results (seconds)',
        hint: 'Empty: return values are discarded.',
        type: 'number',
      },
      {
        path: 'queue.maxResultBytes',
        label: 'Largest result (bytes)',
        hint: 'Up to 200,000.',
        type: 'number',
      },
      RETENTION,
      RECORD_HEADERS,
      RAW,
    ],
  },
  ...flowGroups('queue'),
];
