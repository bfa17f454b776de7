import type * as s from '#common/json/schema.js';
import { webhookLimits, type webhookDefinitionSchema } from '#kafka/contracts/webhook-settings.js';
import type { InputOf } from '#shared/subscriptions/file-settings/domain/s3-definition.js';
import { mergePatch } from '../merge-patch.js';
import { SettingsMissing } from '../subscription.errors.js';
import { designClientCertificate, type ClientCertificateInput } from './client-certificate.js';
import { designOAuth2, type OAuth2Input } from './oauth2-client.js';
import { designWebhookBatch, type WebhookBatchInput } from './webhook-batch.js';
import { lowerCaseNames, requireHeaders } from './webhook-headers.js';
import { requireWebhookUrl } from './webhook-url.js';
import { WebhookCredentialsInvalid, WebhookScheduleInvalid } from './webhook.errors.js';

/** The complete delivery settings of a webhook, without its secret. */
export type WebhookDefinition = s.Infer<typeof webhookDefinitionSchema>;

/** A webhook in a request, of which only the format is checked; null and undefined: the default. */
export interface WebhookInput extends InputOf<
  Omit<WebhookDefinition, 'retry' | 'batch' | 'headers' | 'oauth2' | 'clientCertificate'>
> {
  readonly retry?: InputOf<WebhookDefinition['retry']> | null;
  readonly batch?: WebhookBatchInput | null;
  readonly headers?: Readonly<Record<string, unknown>> | null;
  readonly oauth2?: OAuth2Input | null;
  readonly clientCertificate?: ClientCertificateInput | null;
  readonly secret?: string;
}

/** The default settings. The schedule is the one that Standard Webhooks proposes. */
export const webhookDefaults = {
  ordering: 'none',
  maxInFlight: null,
  maxPerSecond: null,
  timeoutSeconds: 15,
  scheduleSeconds: [5, 300, 1_800, 7_200, 18_000, 36_000, 50_400, 72_000, 86_400],
  jitter: 0.1,
  payload: 'standard',
  traceHeaders: null,
} as const satisfies Record<string, unknown>;

function requireSchedule(pauses: readonly number[]): readonly number[] {
  const { scheduleEntries, scheduleSeconds } = webhookLimits;
  if (pauses.length > scheduleEntries.maximum)
    throw new WebhookScheduleInvalid(`may have at most ${scheduleEntries.maximum} pauses`);
  const { minimum, maximum } = scheduleSeconds;
  const fits = (pause: number): boolean =>
    Number.isInteger(pause) && pause >= minimum && pause <= maximum;
  if (!pauses.every(fits))
    throw new WebhookScheduleInvalid(`must consist of whole seconds from ${minimum} to ${maximum}`);
  return [...pauses];
}

const isHttps = (url: string): boolean => new URL(url).protocol === 'https:';

/** Refuses credentials that Millrace could not use. */
function requireNoConflict(definition: WebhookDefinition): WebhookDefinition {
  const { url, headers, oauth2, clientCertificate } = definition;
  if (oauth2 && Object.hasOwn(headers, 'authorization'))
    throw new WebhookCredentialsInvalid(
      'oauth2',
      'sets the header authorization. Remove that from webhook.headers',
    );
  if (clientCertificate && !isHttps(url))
    throw new WebhookCredentialsInvalid('clientCertificate', 'needs a url with https');
  if (oauth2?.useClientCertificate && !(clientCertificate && isHttps(oauth2.tokenUrl)))
    throw new WebhookCredentialsInvalid(
      'oauth2.useClientCertificate',
      'needs a clientCertificate, and a tokenUrl with https',
    );
  return definition;
}

/**
 * Completes a definition with the defaults.
 * @throws SettingsMissing, WebhookUrlInvalid, WebhookHeadersInvalid, WebhookScheduleInvalid,
 *   WebhookBatchInvalid, WebhookBatchConflict, WebhookCredentialsInvalid
 */
export function designWebhook(input: WebhookInput | null): WebhookDefinition {
  if (input === null) throw new SettingsMissing('webhook', 'webhook.url');
  const defaults = webhookDefaults;
  const ordering = input.ordering ?? defaults.ordering;
  return requireNoConflict({
    url: requireWebhookUrl(input.url),
    ordering,
    maxInFlight: input.maxInFlight ?? defaults.maxInFlight,
    maxPerSecond: input.maxPerSecond ?? defaults.maxPerSecond,
    timeoutSeconds: input.timeoutSeconds ?? defaults.timeoutSeconds,
    retry: {
      scheduleSeconds: requireSchedule(input.retry?.scheduleSeconds ?? defaults.scheduleSeconds),
      jitter: input.retry?.jitter ?? defaults.jitter,
    },
    payload: input.payload ?? defaults.payload,
    traceHeaders: input.traceHeaders ?? defaults.traceHeaders,
    batch: designWebhookBatch(input.batch ?? null, ordering),
    headers: requireHeaders(input.headers ?? {}),
    oauth2: input.oauth2 ? designOAuth2(input.oauth2) : null,
    clientCertificate: input.clientCertificate
      ? designClientCertificate(input.clientCertificate)
      : null,
  });
}

/**
 * Applies a JSON Merge Patch (RFC 7396) to a definition, ignoring the case of header names.
 * @param patch undefined keeps everything, null removes everything
 */
export function patchWebhook(
  present: WebhookDefinition | null,
  patch: WebhookInput | null | undefined,
): WebhookInput | null {
  if (patch === undefined) return present;
  const headers = patch?.headers;
  const named = headers ? { ...patch, headers: lowerCaseNames(headers) } : patch;
  return mergePatch(present, named) as WebhookInput | null;
}
