/** Makes the text of another server fit for a message. */

/** A shorter text is no credential, and occurs in answers by chance. */
export const SHORTEST_SECRET = 6;

/**
 * Replaces the secrets in a text. It searches only the given text: a search in its own replacements
 * could make it grow without bound.
 */
export function hide(text: string, secrets: readonly string[]): string {
  if (secrets.length === 0) return text;
  const hidden = new Uint8Array(text.length);
  for (const secret of secrets) {
    const start = secret.slice(0, SHORTEST_SECRET);
    for (let at = text.indexOf(start); at >= 0; at = text.indexOf(start, at + 1)) {
      const end = at + secret.length;
      // Millrace keeps only the start of an answer, which may end inside the value.
      if (secret.startsWith(text.slice(at, end))) hidden.fill(1, at, end);
    }
  }
  return text.replace(/./gs, (unit, at: number) => {
    if (!hidden[at]) return unit;
    return hidden[at - 1] ? '' : '[hidden]';
  });
}

/** Makes a receiver's text safe to store and show: valid Unicode without control characters. */
export const asPlainText = (text: string): string =>
  // oxlint-disable-next-line no-control-regex -- these are what is replaced
  text.replace(/[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\p{Surrogate}]/gu, '\ufffd');

const MAX_QUOTE_LENGTH = 300;

/** The start of a server's text, without the secrets and without control characters. */
export const quoteWithout = (text: string, secrets: readonly string[]): string =>
  // Hidden before the cut, which could leave the start of a secret.
  asPlainText(hide(text.slice(0, MAX_QUOTE_LENGTH * 2), secrets).slice(0, MAX_QUOTE_LENGTH));
