import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import { HIDDEN_VALUE } from '#kafka/contracts/webhook-settings.js';

/** A shorter text is no credential, and occurs in answers by chance. */
const SHORTEST = 6;

const withWords = (value: string): string[] => [
  value,
  ...value.replace(/^\w+ /, '').split(/[\s,;]+/),
];

/** The values of a webhook's headers, and their words: the token of `Bearer token`. */
export const confidentialTexts = (headers: Readonly<Record<string, string>>): readonly string[] =>
  [...new Set(Object.values(headers).flatMap(withWords))].filter(
    ({ length }) => length >= SHORTEST,
  );

/**
 * Replaces the secrets in a text. It searches only the given text: a search in its own replacements
 * could make it grow without bound.
 */
export function hide(text: string, secrets: readonly string[]): string {
  if (secrets.length === 0) return text;
  const hidden = new Uint8Array(text.length);
  for (const secret of secrets) {
    const start = secret.slice(0, SHORTEST);
    for (let at = text.indexOf(start); at >= 0; at = text.indexOf(start, at + 1)) {
      const end = at + secret.length;
      // Millrace keeps only the start of an answer, which may end inside the value.
      if (secret.startsWith(text.slice(at, end))) hidden.fill(1, at, end);
    }
  }
  return text.replace(/./gs, (unit, at: number) => {
    if (!hidden[at]) return unit;
    return hidden[at - 1] ? '' : HIDDEN_VALUE;
  });
}

/**
 * Removes the texts from a fault, because a receiver may repeat the headers that it rejects. Without
 * a status, the message has only Millrace's own words, and `causeOf` reads them.
 */
export const withoutTexts = (fault: AttemptFault, texts: readonly string[]): AttemptFault => ({
  ...fault,
  message: fault.status === undefined ? fault.message : hide(fault.message, texts),
  ...(fault.answer && { answer: hide(fault.answer, texts) }),
});
