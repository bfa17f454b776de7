import { unescape } from 'node:querystring';

import { hide, SHORTEST_SECRET } from '#lib/errors/hide-secrets.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';

const isLongEnough = ({ length }: string): boolean => length >= SHORTEST_SECRET;

const withWords = (value: string): string[] => [
  value,
  ...value.replace(/^\w+ /, '').split(/[\s,;]+/),
];

/** The values of a webhook's headers, and their words: the token of `Bearer token`. */
export const confidentialTexts = (headers: Readonly<Record<string, string>>): readonly string[] =>
  [...new Set(Object.values(headers).flatMap(withWords))].filter(isLongEnough);

/** A segment such as `webhooks` is no token, and hiding it would garble the receiver's sentences. */
const WORD = /^[a-z]{1,12}$/;

/** The path and the query of a URL, and their parts that may be tokens, as sent and decoded. */
export function confidentialParts(url: string): readonly string[] {
  if (!URL.canParse(url)) return [];
  const { pathname, search } = new URL(url);
  const segments = pathname.split('/').filter((segment) => !WORD.test(segment));
  const values = search.split(/[?&]/).map((pair) => pair.slice(pair.indexOf('=') + 1));
  const parts = [pathname + search, pathname, ...segments, ...values].filter(isLongEnough);
  const forms = parts.flatMap((part) => [part, unescape(part), encodeURIComponent(part)]);
  return [...new Set(forms)].filter(isLongEnough);
}

/**
 * Removes the texts from a fault, because a receiver may repeat the URL and the headers. Without
 * a status, the message has only Millrace's own words, and `causeOf` reads them.
 */
export const withoutTexts = (fault: AttemptFault, texts: readonly string[]): AttemptFault => ({
  ...fault,
  message: fault.status === undefined ? fault.message : hide(fault.message, texts),
  ...(fault.answer && { answer: hide(fault.answer, texts) }),
});
