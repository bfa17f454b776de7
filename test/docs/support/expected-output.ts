import type { Block } from './blocks.js';

const squeezed = (text: string): string => text.trim().replaceAll(/\s+/g, ' ');
const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

/** Whether the output has each line, in any order. `…` stands for any text. */
export function hasLines(output: string, lines: string): boolean {
  return lines.split('\n').every((line) => {
    const literal = squeezed(line).replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
    return new RegExp(literal.replaceAll('…', '.*')).test(squeezed(output));
  });
}

/** Whether each field of the example exists, with the same type. The example's null fits any. */
function hasShape(real: unknown, example: unknown): boolean {
  if (example === null) return real !== undefined;
  if (typeOf(real) !== typeOf(example)) return false;
  if (Array.isArray(example))
    return example.every((item) => (real as unknown[]).some((each) => hasShape(each, item)));
  if (typeof example !== 'object') return true;
  return Object.entries(example).every(([name, value]) =>
    hasShape((real as Record<string, unknown>)[name], value),
  );
}

/** Whether a command's output fits a block with the annotation `output`. */
export function fits(
  output: string,
  { language, code }: Pick<Block, 'language' | 'code'>,
): boolean {
  if (language !== 'json') return hasLines(output, code);
  const example: unknown = JSON.parse(code);
  try {
    return hasShape(JSON.parse(output), example);
  } catch {
    // The output is not JSON, or not yet complete.
    return false;
  }
}
