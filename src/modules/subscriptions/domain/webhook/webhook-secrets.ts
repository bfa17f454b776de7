/**
 * The values of a definition that no caller can read: those of the headers, the client secret and
 * the private key. A caller can keep them, but must not decide where they go.
 */
import { isDeepStrictEqual } from 'node:util';

import { HIDDEN_PATH, hideUrl } from '#model/subscriptions/stored-url.js';
import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';
import { requireUsable } from './client-certificate.js';
import type { WebhookDefinition } from './webhook-definition.js';
import { hideValues, restoreValues } from './webhook-headers.js';
import { WebhookCredentialsInvalid, WebhookUrlInvalid } from './webhook.errors.js';

/** The definition that a caller can know. */
export const hideSecrets = (definition: WebhookDefinition): WebhookDefinition => ({
  ...definition,
  headers: hideValues(definition.headers),
  oauth2: definition.oauth2 && { ...definition.oauth2, clientSecret: HIDDEN_VALUE },
  clientCertificate: definition.clientCertificate && {
    ...definition.clientCertificate,
    key: HIDDEN_VALUE,
  },
});

/** The definition without the paths and queries of its URLs. */
export const hideUrls = ({ oauth2, ...definition }: WebhookDefinition): WebhookDefinition => ({
  ...definition,
  url: hideUrl(definition.url),
  oauth2: oauth2 && { ...oauth2, tokenUrl: hideUrl(oauth2.tokenUrl) },
});

function restoreUrl(wanted: string, stored: string | undefined): string {
  if (!wanted.includes(HIDDEN_PATH)) return wanted;
  if (stored !== undefined && wanted === hideUrl(stored)) return stored;
  throw new WebhookUrlInvalid(`must be given in full: ${HIDDEN_PATH} only keeps an unchanged one`);
}

const restoreUrls = ({ oauth2, ...wanted }: WebhookDefinition, stored?: WebhookDefinition) => ({
  ...wanted,
  url: restoreUrl(wanted.url, stored?.url),
  oauth2: oauth2 && { ...oauth2, tokenUrl: restoreUrl(oauth2.tokenUrl, stored?.oauth2?.tokenUrl) },
});

/** The authority counts, because whoever chooses it can pose as the receiver. */
const hasSameReceiver = (a: WebhookDefinition, b: WebhookDefinition): boolean =>
  a.url === b.url && (a.clientCertificate?.ca ?? null) === (b.clientCertificate?.ca ?? null);

/** With another scope or audience, the receiver would get a token that was not meant for it. */
function restoreClient({ oauth2 }: WebhookDefinition, stored?: WebhookDefinition) {
  if (oauth2?.clientSecret !== HIDDEN_VALUE) return oauth2;
  const restored = { ...oauth2, clientSecret: stored?.oauth2?.clientSecret ?? HIDDEN_VALUE };
  if (isDeepStrictEqual(restored, stored?.oauth2)) return restored;
  throw new WebhookCredentialsInvalid(
    'oauth2.clientSecret',
    'must be given: a stored one applies only to the same url, ca and oauth2',
  );
}

const tokenUrlWithCertificate = ({ oauth2 }: WebhookDefinition): string | undefined =>
  oauth2?.useClientCertificate ? oauth2.tokenUrl : undefined;

/** The key never leaves Millrace, but it would prove its owner's identity to any server. */
function restoreKey(wanted: WebhookDefinition, stored?: WebhookDefinition) {
  const { clientCertificate } = wanted;
  if (clientCertificate?.key !== HIDDEN_VALUE) return clientCertificate;
  const tokenUrl = tokenUrlWithCertificate(wanted);
  if (stored?.clientCertificate && [undefined, tokenUrlWithCertificate(stored)].includes(tokenUrl))
    return { ...clientCertificate, key: stored.clientCertificate.key };
  throw new WebhookCredentialsInvalid(
    'clientCertificate.key',
    'must be given: a stored one applies only to the same url, ca and token endpoint',
  );
}

/**
 * Replaces each hidden value by the stored one, and checks a changed client certificate. An
 * unchanged one may have expired: that does not block other changes.
 * @throws WebhookUrlInvalid, WebhookHeadersInvalid, WebhookCredentialsInvalid
 */
export function restoreSecrets(
  given: WebhookDefinition,
  present: WebhookDefinition | undefined,
  now: Date,
): WebhookDefinition {
  const wanted = restoreUrls(given, present);
  const stored = present && hasSameReceiver(wanted, present) ? present : undefined;
  const headers = restoreValues(wanted.headers, stored?.headers ?? {});
  const oauth2 = restoreClient(wanted, stored);
  const clientCertificate = restoreKey(wanted, stored);
  if (clientCertificate && !isDeepStrictEqual(clientCertificate, present?.clientCertificate))
    requireUsable(clientCertificate, now);
  return { ...wanted, headers, oauth2, clientCertificate };
}
