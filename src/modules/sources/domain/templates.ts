/** Templates such as `{header:x-github-event}.{body:action}`, which describe providers. */
import { createHash } from 'node:crypto';
import { stableBytes, type Payload } from './payload.js';
import { headerOf, type InboundRequest } from './reception.js';

/** A template's pieces: literal text at even indexes, and what stood in braces at odd ones. */
export const piecesOf = (template: string): readonly string[] => template.split(/\{([^{}]*)\}/);

/** A place in a request: `header:NAME`, `body:PATH` or `signature:PREFIX`. */
export interface Place {
  readonly kind: string;
  /** In lower case for a header. */
  readonly name: string;
}

/** Splits the text of a place. Without a colon, `kind` is empty. */
export function placeOf(text: string): Place {
  const colon = text.indexOf(':');
  const [kind, name] = [text.slice(0, Math.max(colon, 0)), text.slice(colon + 1)];
  return { kind, name: kind === 'header' ? name.toLowerCase() : name };
}

/** A header's value as UTF-8 text. */
export function headerText(request: InboundRequest, name: string): string | undefined {
  const value = headerOf(request, name);
  return value && Buffer.from(value, 'latin1').toString();
}

/** Gives a text for a request, or undefined. */
export type Reader = (request: InboundRequest, payload: Payload) => string | undefined;

function pieceReader(piece: string, index: number, changesInRetry?: RegExp): Reader {
  if (index % 2 === 0) return () => piece;
  if (piece === 'hash')
    return (_, payload) =>
      createHash('sha256').update(stableBytes(payload, changesInRetry)).digest('hex');
  const { kind, name } = placeOf(piece);
  return kind === 'header'
    ? (request) => headerText(request, name)
    : (_, payload) => payload.field(name) || undefined;
}

/** Reads the first template whose places all have a value. `{hash}` ignores `changesInRetry`. */
export function readerOf(templates: readonly string[], changesInRetry?: RegExp): Reader {
  const choices = templates.map((template) =>
    piecesOf(template).map((piece, index) => pieceReader(piece, index, changesInRetry)),
  );
  return (request, payload) => {
    for (const pieces of choices) {
      const texts = pieces.map((read) => read(request, payload));
      if (!texts.includes(undefined)) return texts.join('');
    }
    return undefined;
  };
}
