/**
 * Keeps a schema and a payload from blocking the process. Patterns and `uniqueItems` take linear
 * time. All other slow checks get a time limit.
 */
import type { FuncKeywordDefinition, Options } from 'ajv';
import { createContext, Script } from 'node:vm';
import { RE2JS, RE2JSSyntaxException } from 're2js';

import { errorCode } from '#lib/errors/error-code.js';
import { canonicalJson } from '#lib/json/canonical-json.js';

type RegExpEngine = NonNullable<NonNullable<Options['code']>['regExp']>;

/** An escape, a class, or a dot. RE2's dot would also match three of JavaScript's line ends. */
const ATOM = /\\.|\[(?:\\.|[^\]\\])*\]|\./gsu;
const DOT = String.raw`[^\n\r\u2028\u2029]`;

/**
 * Runs a schema's patterns on RE2.
 * @param onBacktracking called for a pattern that only JavaScript can run, such as a lookahead
 */
export function linearPatterns(onBacktracking: () => void): RegExpEngine {
  const compile = (pattern: string, flags: string) => {
    const native = new RegExp(pattern, flags);
    try {
      const source = pattern.replaceAll(ATOM, (atom) => (atom === '.' ? DOT : atom));
      const linear = RE2JS.compile(RE2JS.translateRegExp(source));
      // Ajv tells its patterns apart by their texts.
      return { test: (text: string) => linear.test(text), toString: () => String(native) };
    } catch (error) {
      if (!(error instanceof RE2JSSyntaxException)) throw error;
      onBacktracking();
      return native;
    }
  };
  return Object.assign(compile, { code: 'linearPatterns' });
}

/** Ajv's own keyword compares each object of a list with each other. */
export const uniqueItems: FuncKeywordDefinition = {
  keyword: 'uniqueItems',
  type: 'array',
  schemaType: 'boolean',
  errors: false,
  error: { message: 'must NOT have duplicate items' },
  validate: (isAsked: boolean, items: readonly unknown[]) =>
    !isAsked || new Set(items.map(canonicalJson)).size === items.length,
};

const LIMIT_MS = 500;
/** Far more than a check needs, unless its payload was made to be slow. */
const fairMsFor = (bytes: number): number => Math.min(LIMIT_MS, Math.ceil(10 + bytes / 1_000));
/** A request can have a thousand events. So after a slow check, the next ones get only a fair time. */
const STRICT_FOR_MS = 5_000;

const context = createContext({ work: undefined });
const runWork = new Script('work()');

/** Interrupts the checks of one schema that take too long. Each costs a tenth of a millisecond more. */
export class TimeLimit {
  private strictUntil = -Infinity;

  /** @returns undefined if the time was up */
  run<Result>(work: () => Result, bytes: number): Result | undefined {
    const [began, fairMs] = [performance.now(), fairMsFor(bytes)];
    const isStrict = began < this.strictUntil;
    context['work'] = work;
    try {
      return runWork.runInContext(context, { timeout: isStrict ? fairMs : LIMIT_MS }) as Result;
    } catch (error) {
      if (errorCode(error) !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      return undefined;
    } finally {
      context['work'] = undefined;
      const now = performance.now();
      if (!isStrict && now - began > Math.min(5 * fairMs, LIMIT_MS / 2))
        this.strictUntil = now + STRICT_FOR_MS;
    }
  }
}
