import { jsonOf, type JsonObject } from '#lib/json/json-object.js';

/** The fullest batch has about 1,000. Millions would block the process for seconds. */
const MAX_VALUES = 1_500;
const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = Buffer.from('"\\,[{');

function hasTooManyValues(json: string): boolean {
  let isInString = false;
  for (let at = 0, values = 0; at < json.length; at += 1) {
    const code = json.charCodeAt(at);
    if (code === BACKSLASH) at += 1;
    else if (code === QUOTE) isInString = !isInString;
    else if (!isInString && (code === COMMA || code === BRACKET || code === BRACE)) {
      if ((values += 1) > MAX_VALUES) return true;
    }
  }
  return false;
}

/** The JSON object in a text; undefined: it has none, or one with more values than SQS needs. */
export function objectIn(text: string | undefined): JsonObject | undefined {
  if (!text?.trimStart().startsWith('{')) return undefined;
  if (text.length > MAX_VALUES && hasTooManyValues(text)) return undefined;
  return jsonOf(text) as JsonObject | undefined;
}
