import type { ReportSource } from './ports.js';

/** With its envelope, a report stays below the 100,000 bytes to which some brokers limit a batch. */
const BODY_BYTES = 90_000;

const bodyOf = (lists: ReadonlyMap<string, readonly string[]>): string =>
  [...lists].map(([name, items]) => `"${name}":[${items.join(',')}]`).join(',');

/** Cuts lists into the bodies of reports: members of a JSON object, without the braces. */
export function* reportBodies(taken: ReturnType<ReportSource['take']>): Iterable<string> {
  const lists = new Map<string, string[]>();
  let bytes = 0;
  for (const [name, items] of Object.entries(taken)) {
    for (const item of items) {
      const text = JSON.stringify(item);
      const size = Buffer.byteLength(text) + 1;
      if (bytes > 0 && bytes + size > BODY_BYTES) {
        yield bodyOf(lists);
        lists.clear();
        bytes = 0;
      }
      lists.getOrInsert(name, []).push(text);
      bytes += size;
    }
  }
  if (bytes > 0) yield bodyOf(lists);
}
