import { WebhookUrlInvalid } from './webhook.errors.js';

/** Many servers reject longer URLs. */
export const MAX_URL_LENGTH = 2_048;

/** Blanks and control characters, which a URL parser would silently remove, and backslashes. */
// oxlint-disable-next-line no-control-regex
const DROPPED = /[\u0000-\u0020\u007f-\u00a0\\]/;

function requireLength(text: string): void {
  if (text.length > MAX_URL_LENGTH)
    throw new WebhookUrlInvalid(`may have at most ${MAX_URL_LENGTH} characters`);
}

function parse(text: string): URL {
  requireLength(text);
  if (DROPPED.test(text) || !URL.canParse(text))
    throw new WebhookUrlInvalid('must be an absolute URL such as https://example.com/hook');
  const url = new URL(text);
  // Other characters than ASCII are sent percent-encoded, which is longer.
  requireLength(url.href);
  return url;
}

/**
 * Checks the format of an endpoint's URL, but not its address.
 * @returns the unchanged text
 * @throws WebhookUrlInvalid unless it is an absolute http or https URL without credentials and
 * fragment, which would not be sent
 */
export function requireWebhookUrl(text: string | null | undefined): string {
  if (text === null || text === undefined) throw new WebhookUrlInvalid('is missing');
  const { protocol, hostname, username, password, port } = parse(text);
  if (protocol !== 'https:' && protocol !== 'http:')
    throw new WebhookUrlInvalid('must start with https:// or http://');
  if (!/^https?:\/\/[^/]/i.test(text) || hostname === '')
    throw new WebhookUrlInvalid('must name a host after https:// or http://');
  if (username !== '' || password !== '')
    throw new WebhookUrlInvalid(
      'must not contain a user name or password',
      ' Use `headers` instead.',
    );
  if (text.includes('#')) throw new WebhookUrlInvalid('must not have a fragment');
  if (port === '0') throw new WebhookUrlInvalid('must not have port 0');
  return text;
}

/** The normalised host of a URL: `[::1]`, `127.0.0.1`, `example.com`. */
export const hostOf = (url: string): string => new URL(url).hostname;
