import { MillraceError } from '@millrace/client';
import { withLabels, type About } from '../../../labels/labels';
import { RECORD_HEADERS } from './common-settings';
import { valueOf, type Texts } from './setting';

/** The setting that each error is about. A path with a final dot continues with the error's `field`. */
const PATHS: Record<string, string> = {
  'AUTH.SUBSCRIPTION_FORBIDDEN': 'id',
  'AUTH.TOPIC_FORBIDDEN': 'topic',
  'CATALOG.TENANT_REQUIRED': 'tenant',
  'CATALOG.TOPIC_NOT_FOUND': 'topic',
  'FILES.ADDRESS_FORBIDDEN': 'batch.files.s3.endpoint',
  'FILES.COMPRESSION_UNSUPPORTED': 'batch.files.compression',
  'FILES.CREDENTIALS_MISSING': 'batch.files.s3.secretAccessKey',
  'FILES.FIELD_INVALID': 'batch.files.',
  FILES: 'batch.files.url',
  FILTER: 'filter',
  'SUBSCRIPTIONS.ID_TAKEN': 'id',
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID': 'queue.deadLetterTopic',
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_MISSING': 'queue.deadLetterTopic',
  'QUEUES.OUTCOME_TOPIC_INVALID': 'queue.outcomeTopic',
  'SUBSCRIPTIONS.OUTCOME_TOPIC_MISSING': 'queue.outcomeTopic',
  'SUBSCRIPTIONS.PORTAL_EMPTY': 'topics',
  'SUBSCRIPTIONS.TOPICS_INVALID': 'topics',
  'SUBSCRIPTIONS.RECORD_HEADERS_FORBIDDEN': 'recordHeaders',
  'SUBSCRIPTIONS.WEBHOOK_CREDENTIALS_INVALID': 'webhook.',
  TRANSFORM: 'transform',
  'WEBHOOKS.SECRET_INVALID': 'webhook.secret',
  'WEBHOOKS.URL_INVALID': 'webhook.url',
};

function pathOf({ code, problem }: MillraceError, texts: Texts): string | undefined {
  if (code === 'EVENTS.POSITION_INVALID') return `start.${texts['start']}`;
  if (code === 'SUBSCRIPTIONS.FLOW_CONTROL_INVALID') return `${texts['kind']}.${problem['field']}`;
  if (code === 'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID') {
    const forwarded = valueOf(RECORD_HEADERS, texts['recordHeaders']) as unknown[] | null;
    return forwarded?.includes(problem['header']) ? 'recordHeaders' : 'webhook.headers';
  }
  if (code === 'WEBHOOKS.ADDRESS_FORBIDDEN') {
    const hasHost = (path: string) => texts[path]?.includes(String(problem['host']));
    return ['webhook.url', 'webhook.oauth2.tokenUrl'].find(hasHost) ?? 'webhook.url';
  }
  const path = PATHS[code] ?? PATHS[code.split('.')[0]!];
  if (path === 'topic' && texts['kind'] === 'webhook' && texts['topics']?.trim()) return 'topics';
  return path?.endsWith('.') ? `${path}${problem['field']}` : path;
}

/** A message stands below its control, so it needs no name from the API as its subject. */
const plain = (message: string, { kind }: Texts): string =>
  withLabels(message.replace(/^`?[a-z][\w.]*`? (?=must|may|needs|cannot)/, 'This '), kind as About)
    .replaceAll('`', '')
    .replace(/\.?$/, '.');

/** Millrace's objections by the path of their settings. Other errors have none. */
export function faultsOf(error: unknown, texts: Texts): Texts {
  if (!(error instanceof MillraceError)) return {};
  const listed = error.problem['errors'] as { path: string; message: string }[] | undefined;
  const faults = listed ?? [{ path: pathOf(error, texts), message: error.message }];
  return Object.fromEntries(
    faults.flatMap(({ path, message }) => (path ? [[path, plain(message, texts)]] : [])),
  );
}
