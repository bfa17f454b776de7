import type { Reencrypted } from './cipher.js';

const ROWS_PER_TRANSACTION = 100;
/** The caller repeats its request until nothing remains, so no request takes long. */
const WORK_MS = 5_000;

/** A table whose rows have encrypted texts. */
export interface EncryptedRows<Row extends { readonly uid: string }> {
  all(): AsyncIterable<Row>;
  reencrypted(row: Row): Reencrypted<unknown>;
  /** Locks the rows, reads them again, and stores them with the writing key. */
  rewrite(uids: readonly string[]): Promise<void>;
}

/**
 * Finds the rows that need a former key. It stores no progress: the rows themselves show it.
 * @param rewrites whether to encrypt them anew, for a few seconds
 * @returns the uids that still need a former key, and the number of rows that no key can read
 */
export async function reencryptRows<Row extends { readonly uid: string }>(
  rows: EncryptedRows<Row>,
  rewrites: boolean,
): Promise<{ readonly remaining: readonly string[]; readonly unreadable: number }> {
  const remaining: string[] = [];
  let unreadable = 0;
  for await (const row of rows.all()) {
    const { hasChanged, isUnreadable } = rows.reencrypted(row);
    if (hasChanged) remaining.push(row.uid);
    if (isUnreadable) unreadable += 1;
  }
  if (!rewrites) return { remaining, unreadable };
  const until = performance.now() + WORK_MS;
  while (remaining.length > 0 && performance.now() < until)
    await rows.rewrite(remaining.splice(0, ROWS_PER_TRANSACTION));
  return { remaining, unreadable };
}
