const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };
const MAY_LOSE_DIGITS = /(^|[:,[])\s*-?([\d.]{16}|[\d.]+e[+-]?\d{3})/i;

/** A number that JavaScript would round. `JSON.stringify` writes its original digits. */
class LongNumber {
  constructor(private readonly digits: string) {}

  toJSON(): unknown {
    return rawJSON?.(this.digits);
  }

  toString(): string {
    return this.digits;
  }
}

function keepDigits(_name: string, value: unknown, context?: { source: string }): unknown {
  const rounded = typeof value === 'number' && context && String(value) !== context.source;
  return rounded && MAY_LOSE_DIGITS.test(context.source) ? new LongNumber(context.source) : value;
}

/**
 * Like `JSON.parse`, but long numbers keep their digits in browsers that have `JSON.rawJSON`.
 * @throws SyntaxError
 */
export function parseJson(text: string): unknown {
  if (!rawJSON || !MAY_LOSE_DIGITS.test(text)) return JSON.parse(text);
  try {
    return JSON.parse(text, keepDigits);
  } catch {
    // Only a reviver overflows the stack on deep nesting. A syntax error is thrown again.
    return JSON.parse(text);
  }
}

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
