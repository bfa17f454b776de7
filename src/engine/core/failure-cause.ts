/**
 * Names the cause of a failure, by which Millrace groups failures
 * (docs/design/engine.md#failure-groups). Pure.
 */
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';

/**
 * Failures of one event type form a group if their causes are equal. `frame` has the stack frames
 * where the error was thrown, and only the operator may see it.
 */
export type FailureCause = readonly [
  code: string,
  status: number | null,
  pattern: string,
  frame?: string,
];

const MESSAGE_LENGTH = 1_000;
const PATTERN_LENGTH = 200;
const FRAME_LENGTH = 300;
const CAUSED_BY = /\bcaused by:\s/i;
const CLASS = /^[\w.$]*(?:Error|Exception)\b/;

/**
 * Replacements that remove SQL statements, their parameters and the like from a message. These
 * parts quote customers' values, and obscure the cause.
 */
const NOISE: readonly (readonly [RegExp, string])[] = [
  // Python's `repr` and traceback.
  [/^([\w.]+)\((['"])(.*)\2\)$/s, '$1: $3'],
  [/\\n/g, '\n'],
  [/^Traceback .*\n +File [^\n]*(?:\n [^\n]*)*/s, ''],
  // Drizzle.
  [/\bFailed query: .*/s, 'Failed query: '],
  // Prisma quotes the call, and ends with the cause.
  [/(\bInvalid `[^`\n]*` invocation)(?:.*\n\n|.*)/s, '$1: '],
  // Knex puts " - " after a statement, and other libraries a colon. Without either, the last two
  // words are kept. A sentence such as "Delete from the cart" is not SQL.
  [
    /(?<=^|: |\[)(?:select(?=.* from )|SELECT|insert into|INSERT INTO|(?:update|UPDATE) \S+ (?:set|SET)|delete from|DELETE FROM)\s(?:.* - |(?:'[^']*(?:'|$)|[^'])*?(?:: |(?=\])|(?=\s\w+ \w+\.?$)|$))/gs,
    '',
  ],
  [/\n\s{0,8}(?:DETAIL:|Detail:|LINE \d|\[parameters:|at .*:\d+(?::\d+)?\)?$).*/gm, ''],
  [/(?<=\)=\()[^)]*/g, '*'],
  [/(?<=[\w/]\?)\w+=\S*/g, '*'],
];

/**
 * Quoted text. An apostrophe inside a word is not a quote, and a truncated message may lack the
 * closing quote.
 */
const QUOTED = /"(?:\\.?|[^"\\])*"?|(?<!\w)'(?:'\w|[^'])*'?/gs;
/** Quoted text after these words is a name from the program or its schema, so it is kept. */
const BEFORE_NAME =
  /(?:constraint|column|relation|table|for key|index|field|property|attribute|argument|reading|setting|module|function|named|error|exception|code|type|reason|message|errors|detail|description|expected|path)"?:? ?\[? ?$/i;
/** A quoted sentence is more likely another service's error than a customer's value. */
const SENTENCE = /\w [a-z]+ [a-z]/;
const BEFORE_JSON_KEY = /[{,] ?$/;

/**
 * Codes that stay in the pattern: an error's class with its code or status in brackets, as Node
 * prints them, an SMTP reply, or a short number that is labelled as a code.
 */
const CODE =
  /^\w+ \[[1-5]\d\d\](?=:)|\b\w*(?:Error|Exception)\b(?: \[[\w.-]{1,40}\])?|\b[45]\d\d[ -][45]\.\d\.\d+\b|\b(?:[Ee]rror|[Cc]ode|SQLSTATE)[ :=[]{1,2}\d\w{0,5}\b(?![.:-]\w)/;
/**
 * Values that the pattern replaces with `*`: an email address, a word with a digit, an id such as
 * `cus_NffrFeUf`, or a hash without digits.
 */
const VARIABLE =
  /(?<![\w.+-])[\w.+-]+@[\w.-]*\w|(?<![\w-])[\w-]*\d(?:[\w.:,-]*\w)?|\b[a-z]+_[a-z]*[A-Z]\w*|\b[a-f]{8,}\b/;
const CODE_OR_VARIABLE = new RegExp(`(${CODE.source})|${VARIABLE.source}`, 'g');

function withoutValues(text: string): string {
  const line = NOISE.reduce((rest, [noise, by]) => rest.replace(noise, by), text.trim())
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return line.replace(QUOTED, (quoted: string, at: number) => {
    const before = line.slice(Math.max(0, at - 16), at);
    const isKey = line[at + quoted.length] === ':' && BEFORE_JSON_KEY.test(before);
    return at === 0 || isKey || BEFORE_NAME.test(before) || SENTENCE.test(quoted) ? quoted : '*';
  });
}

function statusIn(text: string): number | null {
  const found = /status|http/i.test(text)
    ? /(?:status|code|http|error)\W+([1-5]\d\d)\b/i.exec(text)
    : null;
  return found && Number(found[1]);
}

/**
 * Returns the HTTP status of an error message, and its pattern: the outermost error class and the
 * innermost cause, with values such as ids replaced by `*`. Failures that differ only in such
 * values therefore form one group.
 * @param given the status, if it is known. Otherwise it is looked for in the message.
 */
export function patternOf(message: string, given?: number): [status: number | null, string] {
  const chain = message.slice(0, MESSAGE_LENGTH).split(CAUSED_BY);
  const outer = chain.length > 1 ? CLASS.exec(chain[0]!)?.[0] : undefined;
  const text = withoutValues(chain.at(-1)!);
  const status = given ?? statusIn(text);
  const inner = text.replace(CODE_OR_VARIABLE, (word, code) =>
    code || word === String(status) ? word : '*',
  );
  const pattern = outer && !inner.startsWith(outer) ? `${outer}: ${inner}` : inner;
  return [status, shortened(pattern.replace(/:$/, ''))];
}

const shortened = (text: string): string => text.slice(0, PATTERN_LENGTH).replace(/\p{Cs}$/u, '');

/** The cause of a failure. @param frame from `throwSiteOf` */
export function causeOf({ code, message, status }: AttemptFault, frame?: string): FailureCause {
  const cause = [code, ...patternOf(message, status)] as const;
  return frame === undefined ? cause : [...cause, frame];
}

const NODE_FRAME = /^ {4}at (?:async )?(?:([^(]+) \()?([^(].*):\d+:\d+\)?$/;
const PYTHON_FRAME = /^ +File "([^"]+)", line \d+, in (.+)/;
const LIBRARY = /^node:|[/\\](?:node_modules|generated|(?:site|dist)-packages|python3[.\d]*)[/\\]/;

/**
 * The innermost stack frame of the application's own code. It leaves out the line number, the
 * folders and a bundle's hash, because these change with each release.
 */
function frameOf(stack: string): string | undefined {
  let found: string | undefined;
  for (const line of stack.split('\n')) {
    // Skip long lines, because the patterns take quadratic time.
    if (line.length > FRAME_LENGTH) continue;
    const [node, python] = [NODE_FRAME.exec(line), PYTHON_FRAME.exec(line)];
    const [name, path] = node ? [node[1], node[2]] : [python?.[2], python?.[1]];
    if (path === undefined || LIBRARY.test(path)) continue;
    const file = path.split(/[/\\]/).at(-1)!;
    const stable = file.replace(/(?<=[.-])\w+(?=\.)/g, (part) => (/\d/.test(part) ? '*' : part));
    found = name ? `at ${name} (${stable})` : `at ${stable}`;
    if (node) break;
  }
  return found;
}

/**
 * Finds where an error and its causes were thrown, from a Node or Python stack trace. If the trace
 * names a cause that the message does not, the result begins with the innermost cause.
 */
export function throwSiteOf(stack: string, message: string): string | undefined {
  const chain = stack.split('\nCaused by: ');
  const isCauseHidden = chain.length > 1 && !CAUSED_BY.test(message);
  const cause = isCauseHidden ? patternOf(chain.at(-1)!.split(/\n\s{1,4}at /)[0]!)[1] : undefined;
  const lines = new Set([cause, ...chain.map(frameOf).toReversed()].filter((line) => line != null));
  return [...lines].slice(0, 4).map(shortened).join('\n') || undefined;
}
