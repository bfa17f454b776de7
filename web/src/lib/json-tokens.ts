/** A piece of indented JSON. Punctuation has no kind. */
export interface JsonToken {
  readonly text: string;
  readonly kind?: 'name' | 'string' | 'literal';
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?(?:\s*:)?|\{\s*\}|\[\s*\]|[{}[\],]|[^\s{}[\],"]+/g;
const MAX_INDENT = 20;

/** Indents JSON text, or its beginning, without parsing its numbers. */
export function jsonTokens(json: string): JsonToken[] {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, MAX_INDENT)))}`;
  return (json.match(TOKEN) ?? []).map((text): JsonToken => {
    if (text === '{' || text === '[') {
      depth += 1;
      return { text: text + line() };
    }
    if (text === '}' || text === ']') {
      depth -= 1;
      return { text: line() + text };
    }
    if (text === ',') return { text: text + line() };
    if (!text.startsWith('"')) return { text: text.replace(/\s+/, ''), kind: 'literal' };
    return text.endsWith(':') ? { text: `${text} `, kind: 'name' } : { text, kind: 'string' };
  });
}

/** JSON text, indented by two spaces. */
export const indentJson = (json: string): string =>
  jsonTokens(json)
    .map(({ text }) => text)
    .join('');
