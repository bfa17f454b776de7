import { messageOf } from '#lib/errors/message-of.js';
import { parseExactly } from '#lib/json/exact-numbers.js';
import { RequestInvalid } from './request-errors.js';

/** Parses the query parameter `filter`. @throws RequestInvalid */
export function parseFilterText(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return parseExactly(text);
  } catch (error) {
    throw new RequestInvalid(`\`filter\` must be JSON: ${messageOf(error)}`);
  }
}
