import { hide, SHORTEST_SECRET } from '#common/errors/hide-secrets.js';
import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';

const withWords = (value: string): string[] => [
  value,
  ...value.replace(/^\w+ /, '').split(/[\s,;]+/),
];

/** The values of a webhook's headers, and their words: the token of `Bearer token`. */
export const confidentialTexts = (headers: Readonly<Record<string, string>>): readonly string[] =>
  [...new Set(Object.values(headers).flatMap(withWords))].filter(
    ({ length }) => length >= SHORTEST_SECRET,
  );

/**
 * Removes the texts from a fault, because a receiver may repeat the headers that it rejects. Without
 * a status, the message has only Millrace's own words, and `causeOf` reads them.
 */
export const withoutTexts = (fault: AttemptFault, texts: readonly string[]): AttemptFault => ({
  ...fault,
  message: fault.status === undefined ? fault.message : hide(fault.message, texts),
  ...(fault.answer && { answer: hide(fault.answer, texts) }),
});
