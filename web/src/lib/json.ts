import { parseKeepingDigits } from '../../../src/lib/json/long-numbers';

/**
 * Like `JSON.parse`, but long numbers keep their digits in browsers that have `JSON.rawJSON`.
 * @throws SyntaxError
 */
export const parseJson: (text: string) => unknown =
  'rawJSON' in JSON ? parseKeepingDigits : (text) => JSON.parse(text);

/** The value of an editor's text, or why it has none. Blank text has neither. */
export function readJson(text: string): { value?: unknown; error?: string } {
  try {
    return text.trim() === '' ? {} : { value: parseJson(text) };
  } catch (error) {
    return { error: `This is not JSON. ${(error as Error).message}` };
  }
}

/** A value as JSON on one line, or undefined if it is nested too deeply for the browser. */
export function compactJson(value: unknown): string | undefined {
  try {
    return JSON.stringify(value) ?? '';
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
