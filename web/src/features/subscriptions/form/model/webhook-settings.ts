import { ORDERINGS, RAW, RECORD_HEADERS, RETENTION } from './common-settings';
import { CREDENTIALS } from './credential-settings';
import { flowGroups } from './flow-settings';
import type { Group, Texts } from './setting';

const batched = (texts: Texts) => Boolean(texts['webhook.batch']);

/** The settings of a webhook, except its request headers. */
export const WEBHOOK: readonly Group[] = [
  {
    settings: [
      {
        path: 'webhook.url',
        label: 'URL',
        type: 'url',
        hint: 'Such as https://example.com/hook.',
        required: true,
      },
      { path: 'webhook.ordering', label: 'Order', choices: ORDERINGS },
    ],
  },
  {
    title: 'Retries and limits',
    settings: [
      {
        path: 'webhook.retry.maxAttempts',
        label: 'Max attempts',
        hint: 'After this many failures, the delivery is dead.',
        type: 'limit',
        whenEmpty: 10,
      },
      {
        path: 'webhook.retry.backoffSeconds',
        label: 'Retry backoff (seconds)',
        hint: 'Separated by commas, or "none". The last one is repeated.',
        type: 'numbers',
      },
      {
        path: 'webhook.retry.jitter',
        label: 'Jitter',
        hint: 'Adds a random delay, up to this fraction of the backoff.',
        type: 'number',
      },
      { path: 'webhook.timeoutSeconds', label: 'Timeout (seconds)', type: 'number' },
      {
        path: 'webhook.concurrency',
        label: 'Concurrency',
        hint: 'Requests at a time. Empty: Millrace finds the limit.',
        type: 'number',
      },
      {
        path: 'webhook.maxPerSecond',
        label: 'Requests per second',
        hint: 'Empty: no limit.',
        type: 'number',
      },
    ],
  },
  ...flowGroups('webhook'),
  {
    title: 'Format of requests',
    settings: [
      {
        path: 'webhook.payload',
        label: 'Payload',
        choices: {
          standard: 'Standard Webhooks',
          'cloudevents-binary': 'CloudEvents, binary',
          'cloudevents-structured': 'CloudEvents, structured',
        },
        when: (texts) => !batched(texts),
      },
      {
        path: 'webhook.traceHeaders',
        label: 'Trace context',
        hint: 'By default, only a subscription without a tenant sends it. It includes the correlation id.',
        type: 'boolean',
        choices: { true: 'Sent', false: 'Not sent' },
      },
      {
        path: 'webhook.showInPortal',
        label: 'In the portal',
        hint: "By default, a customer sees the URL's path and the responses only after entering the URL.",
        type: 'boolean',
        choices: { true: 'Show the URL and responses', false: 'Hide them' },
      },
      {
        path: 'webhook.secret',
        label: 'Signing secret',
        hint: 'Empty: Millrace generates one.',
        type: 'secret',
        fixed: true,
      },
      RETENTION,
      RECORD_HEADERS,
      RAW,
    ],
  },
  {
    title: 'Batches',
    settings: [
      {
        path: 'webhook.batch',
        label: 'Events in a request',
        type: 'switch',
        choices: { '': 'One', on: 'Several' },
      },
      { path: 'webhook.batch.maxEvents', label: 'Events per batch', type: 'number', when: batched },
      { path: 'webhook.batch.maxBytes', label: 'Bytes per batch', type: 'number', when: batched },
      {
        path: 'webhook.batch.maxSeconds',
        label: 'Max wait (seconds)',
        type: 'number',
        when: batched,
      },
    ],
  },
  ...CREDENTIALS,
];
