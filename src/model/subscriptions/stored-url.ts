/**
 * The URLs of a webhook in Postgres and Kafka. A path or a query may hold a token, so only the
 * origin is readable (docs/design/access.md#a-webhooks-secrets).
 */
import * as s from '#lib/json/schema.js';

/** A URL, encrypted for its subscription's uid. */
export const storedUrlSchema = s.oneOf([
  s.object({ origin: s.string(), encrypted: s.string('The whole URL.') }),
  s.string('Before its encryption, or with a hidden path.'),
]);
export type StoredUrl = s.Infer<typeof storedUrlSchema>;

/** Stands for the path and the query of a URL. */
export const HIDDEN_PATH = '/[hidden]';

/** The scheme, the host and the port. */
export const originOf = (url: StoredUrl): string =>
  typeof url === 'string' ? new URL(url).origin : url.origin;

/** The URL as its owner has given it. */
export const decryptUrl = (url: StoredUrl, decrypt: (encrypted: string) => string): string =>
  typeof url === 'string' ? url : decrypt(url.encrypted);

/** A text that changes when the URL or the encryption key changes. */
export const identityOf = (url: StoredUrl): string => decryptUrl(url, (encrypted) => encrypted);

/** The URL without its secret parts. A readable URL that has none stays as it is. */
export function hideUrl(url: StoredUrl): string {
  const origin = originOf(url);
  return url === origin || url === `${origin}/` ? url : origin + HIDDEN_PATH;
}
