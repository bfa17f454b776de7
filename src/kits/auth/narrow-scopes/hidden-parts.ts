/** The parts of each response that the narrow scopes do not see. See docs/reference/access.md. */
import type { Scope } from '#model/access/key-state.js';
import type { Health } from '#model/subscriptions/health.js';
import { originOf } from '#model/subscriptions/stored-url.js';
import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';
import { besideItems, decidedFields, type ResponseName } from './decided-fields.js';
import {
  masked,
  NEEDS_BROWSE,
  onlyOrigin,
  type Decision,
  type HiddenPart,
  type Mask,
} from './masks.js';
import { OPEN_ATTRIBUTES } from './open-attributes.js';

/** @param wide the scopes that show it without `browse` */
const content = (mask: Mask, ...wide: Scope[]): HiddenPart => ({
  mask,
  shownTo: ['browse', ...wide],
});
const secret = (mask: Mask): HiddenPart => ({ mask, shownTo: ['manage'] });

const omit = () => undefined;
const toNull = () => null;
const text = () => NEEDS_BROWSE;
const value = () => HIDDEN_VALUE;
const values = (all: object) => Object.fromEntries(Object.keys(all).map((name) => [name, value()]));

const error = { message: text, answer: omit };
const failure = { error, moveError: error, debug: omit };
const payload = { data: omit, data_base64: omit };
const event = (whole: object) =>
  Object.fromEntries(Object.entries(whole).filter(([name]) => OPEN_ATTRIBUTES.has(name)));

/** Only these reasons have a message that quotes an error. */
const health = (whole: Health) =>
  whole.reason === 'endpoint' || whole.reason === 'destination' || whole.reason === 'workers'
    ? masked(whole, { message: text })
    : whole;
const withHealth = { data: { health } };

const url = onlyOrigin;
const files = { url, s3: { endpoint: url } };
const fileOfAttempt = { file: url };

const definition = {
  // Some receivers take their credential in the body.
  transform: { body: values },
  batch: { files },
  webhook: {
    url,
    headers: values,
    // Its schema demands a URI, which may have no brackets in its path.
    oauth2: { tokenUrl: originOf, clientId: value, parameters: values },
    clientCertificate: { certificate: value, ca: value },
  },
};

/** The target of a webhook is only its host already. */
const target = (row: { readonly kind: string }) =>
  row.kind === 'webhook' ? row : masked(row, { target: url });

/** A worker may read the errors of queues, but not those of other kinds. */
const errorUnlessQueue = (rows: readonly { readonly subscription: { readonly kind: string } }[]) =>
  rows.map((row) => (row.subscription.kind === 'queue' ? row : masked(row, { error })));

const hiddenParts: Partial<Record<ResponseName, readonly HiddenPart[]>> = {
  eventType: [content({ examples: () => [] }, 'manage', 'consume')],
  schemaFaults: [
    content(
      { faults: { detail: text }, rejected: { detail: text }, health: { message: toNull } },
      'manage',
    ),
  ],
  event: [content({ event, headers: omit, dataText: omit, record: omit }, 'consume')],
  foundEvent: [content({ excerpt: toNull }, 'consume')],
  scheduledEvent: [content({ event: omit, error }, 'manage', 'publish')],
  listedScheduledEvent: [content({ event: omit, error }, 'manage')],
  schedule: [content({ event, lastRun: { error } }, 'manage')],
  source: [secret({ url, publicUrl: url, verifyToken: value })],
  refusal: [content({ detail: text }, 'manage')],
  subscription: [content({ health }, 'manage'), secret(definition)],
  subscriptionFigures: [content({ health }, 'manage'), secret(target)],
  overview: [
    content(
      { unhealthy: withHealth, withGaps: withHealth, withDeadLetters: withHealth },
      'manage',
      'read',
    ),
  ],
  stats: [content({ lastFailure: { error } }, 'manage', 'read')],
  file: [secret({ url })],
  attempt: [content(failure, 'manage'), secret(fileOfAttempt)],
  delivery: [content({ ...payload, event, error, request: toNull }, 'manage')],
  deadLetter: [content({ ...failure, event, headers: () => [] }, 'manage')],
  failureGroup: [content({ pattern: text, example: failure, debug: omit }, 'manage')],
  // `showJob` decides about data, progress, results and stacks, for all scopes.
  job: [content({ error }, 'manage', 'consume')],
  // `GetFate` decides about progress, results and the values that a filter has found.
  deliveriesOfEvent: [
    content({ data: { error } }, 'manage', 'consume'),
    content({ data: errorUnlessQueue }, 'manage'),
    content({ data: { attempts: failure } }, 'manage'),
    secret({ data: { file: { url }, attempts: fileOfAttempt } }),
  ],
  timelineEvent: [
    content({ excerpt: toNull }, 'consume'),
    content(
      { reminder: { error: text }, deliveries: { error, answer: omit, attempts: failure } },
      'manage',
    ),
    secret({ deliveries: { attempts: fileOfAttempt } }),
  ],
  batchJob: [content({ error }, 'manage'), secret({ files, folderUrl: url })],
  slice: [content({ result: toNull, error: text }, 'manage')],
};

/** The decision for the response with this name. */
export const viewOf = (name: ResponseName): Decision => ({
  decided: decidedFields[name],
  hidden: hiddenParts[name] ?? [],
});

/** The decision for a page whose items have this name. */
export const pageOf = (name: ResponseName): Decision => ({
  decided: { data: decidedFields[name], nextCursor: {}, ...besideItems[name] },
  hidden: viewOf(name).hidden.map(({ mask, shownTo }) => ({
    mask: { data: (items: readonly unknown[]) => items.map((item) => masked(item, mask)) },
    shownTo,
  })),
});
