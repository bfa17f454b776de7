import type { KeyObject } from 'node:crypto';

import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type { WebhookPayload } from '#kafka/contracts/webhook-settings.js';
import { confidentialTexts } from '../domain/hidden-values.js';

/** The sender's name in requests (RFC 9110, section 10.1.5), with the version from package.json. */
const userAgent = 'Millrace/0.1.0';

/** Where and how to send a subscription's webhooks. */
export interface WebhookTargetSettings {
  readonly url: string;
  readonly payload: WebhookPayload;
  /** Headers that the subscription defines. */
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the receiver gets the headers of an event's trace. */
  readonly traceHeaders: boolean;
  /** Newest first. Each one signs. */
  readonly secrets: readonly [KeyObject, ...KeyObject[]];
  /** For the whole attempt, from the connection to the end of the response. */
  readonly timeoutSeconds: number;
}

/** Settings prepared for sending, kept while the subscription's version is valid. */
export interface WebhookTarget {
  readonly origin: string;
  /** Path and query. */
  readonly path: string;
  readonly payload: WebhookPayload;
  /** Headers of every request, names and values in turn. */
  readonly headers: readonly string[];
  /** Texts of those headers that no result may contain. */
  readonly confidential: readonly string[];
  readonly traceHeaders: boolean;
  readonly secrets: readonly KeyObject[];
  readonly timeoutMs: number;
  /** Set if nothing can be sent there, with the reason. */
  readonly refusal?: AttemptFault;
}

const UNUSABLE: AttemptFault = {
  code: 'WEBHOOKS.URL_INVALID',
  message: 'The URL is not an http or https URL. Correct the URL of the webhook.',
};

/** Some firewalls reject a request without `accept`. A compressed response could not be shown. */
const defaultHeaders = { 'user-agent': userAgent, accept: '*/*', 'accept-encoding': 'identity' };

/**
 * Prepares once per version of a subscription what all its events need. The subscription's owner
 * has already checked URL and headers. An invalid URL does not throw: attempts are refused, so the
 * events become dead letters with the reason.
 */
export function prepareTarget(settings: WebhookTargetSettings): WebhookTarget {
  const { payload, traceHeaders, secrets } = settings;
  const timeoutMs = settings.timeoutSeconds * 1_000;
  const headers = Object.entries({ ...defaultHeaders, ...settings.headers }).flat();
  const confidential = confidentialTexts(settings.headers);
  const target = { payload, headers, confidential, traceHeaders, secrets, timeoutMs };
  const url = URL.canParse(settings.url) ? new URL(settings.url) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) {
    return { ...target, origin: '', path: '', refusal: UNUSABLE };
  }
  return { ...target, origin: url.origin, path: url.pathname + url.search };
}
