import { hash, type KeyObject } from 'node:crypto';

import { formsOf } from '#lib/oauth2/client-credentials.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { ClientCertificate, OAuth2Client } from '#model/subscriptions/webhook-credentials.js';
import type { WebhookPayload } from '#model/subscriptions/webhook-settings.js';
import { confidentialParts, confidentialTexts } from '../domain/hidden-values.js';

/** The sender's name in requests (RFC 9110, section 10.1.5), with the version from package.json. */
const userAgent = 'Millrace/0.6.0';

/** Where and how to send a subscription's webhooks. */
export interface WebhookTargetSettings {
  readonly subscriptionUid: string;
  readonly url: string;
  readonly payload: WebhookPayload;
  /** Headers that the subscription defines. */
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the receiver gets the headers of an event's trace. */
  readonly traceHeaders: boolean;
  /** Newest first. Each secret adds a signature to the request. */
  readonly secrets: readonly [KeyObject, ...KeyObject[]];
  /** For the whole attempt, from the connection to the end of the response. */
  readonly timeoutSeconds: number;
  /** Targets with the same object share their access token. */
  readonly oauth2?: OAuth2Client | null;
  readonly clientCertificate?: ClientCertificate | null;
}

/** A client certificate prepared for connections. */
export interface ClientTls {
  /** Differs for each subscription, and for each of its certificates and authorities. */
  readonly id: string;
  readonly pem: { readonly cert: string; readonly key: string; readonly ca?: string };
  /** Unix milliseconds. */
  readonly expiresAt: number;
}

/** Settings prepared for sending, kept while the subscription's version is valid. */
export interface WebhookTarget {
  readonly origin: string;
  /** Path and query. */
  readonly path: string;
  readonly payload: WebhookPayload;
  /** Headers of every request, as alternating names and values. */
  readonly headers: readonly string[];
  /** Texts of those headers, and other secrets, that no result may contain. */
  readonly confidential: readonly string[];
  readonly traceHeaders: boolean;
  readonly secrets: readonly KeyObject[];
  readonly timeoutMs: number;
  readonly oauth2: OAuth2Client | undefined;
  readonly tls: ClientTls | undefined;
  /** Set if nothing can be sent there, with the reason. */
  readonly refusal?: AttemptFault;
}

const UNUSABLE: AttemptFault = {
  code: 'WEBHOOKS.URL_INVALID',
  message: 'The URL is not an http or https URL. Correct the URL of the webhook.',
};

/** Some firewalls reject a request without `accept`. A compressed response could not be shown. */
export const defaultHeaders = {
  'user-agent': userAgent,
  accept: '*/*',
  'accept-encoding': 'identity',
};

function tlsOf({
  subscriptionUid,
  clientCertificate,
}: WebhookTargetSettings): ClientTls | undefined {
  if (!clientCertificate) return undefined;
  const { certificate: cert, key, ca, expiresAt } = clientCertificate;
  return {
    id: hash('sha256', JSON.stringify([subscriptionUid, cert, ca]), 'base64'),
    pem: { cert, key, ca: ca ?? undefined },
    expiresAt: Date.parse(expiresAt),
  };
}

/**
 * Prepares what all events of a subscription need, once for each version of the subscription. The
 * module that owns the subscription has already checked its URL and headers. An invalid URL does
 * not throw: attempts are refused, so the events become dead letters with the reason.
 */
export function prepareTarget(settings: WebhookTargetSettings): WebhookTarget {
  const { payload, traceHeaders, secrets } = settings;
  const timeoutMs = settings.timeoutSeconds * 1_000;
  const headers = Object.entries({ ...defaultHeaders, ...settings.headers }).flat();
  const oauth2 = settings.oauth2 ?? undefined;
  const confidential = confidentialTexts(settings.headers).concat(
    confidentialParts(settings.url),
    oauth2 ? formsOf(oauth2.clientSecret) : [],
  );
  const tls = tlsOf(settings);
  const target = { payload, headers, confidential, traceHeaders, secrets, timeoutMs, oauth2, tls };
  const url = URL.canParse(settings.url) ? new URL(settings.url) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) {
    return { ...target, origin: '', path: '', refusal: UNUSABLE };
  }
  return { origin: url.origin, path: url.pathname + url.search, ...target };
}
