/**
 * Decides which statements a heartbeat must follow (docs/design/foundations.md#polls). In doubt,
 * one does.
 */
import type { QueryResult } from 'pg';

const WRITES = /\b(?:INSERT|UPDATE|DELETE)\b/;
/** The count of rows leaves out the changes in a WITH clause. */
const HIDES_CHANGES = /\bWITH\b/;
const EXPENDABLE = '/* expendable */';

/**
 * Marks a periodic write that causes no heartbeat, so Postgres may lose it unnoticed. Nobody may
 * remember it or have been told of it: it is a sample for a graph, or a sweep that comes again.
 */
export const expendable = (sql: string): string => `${EXPENDABLE} ${sql}`;

/**
 * Calls `note` unless the statement has surely changed nothing, before its sender gets the result.
 * @param result of pg's `query`
 */
export function noteIfWritten(statement: unknown, result: unknown, note: () => void): void {
  if (typeof statement !== 'string' || !WRITES.test(statement)) return;
  if (statement.startsWith(EXPENDABLE)) return;
  if (!(result instanceof Promise) || HIDES_CHANGES.test(statement)) return note();
  // Several statements give a list, which has no count. A failed one may have committed.
  result.then(({ rowCount }: QueryResult) => rowCount === 0 || note(), note);
}
