import { RecentValues } from './recent-values.js';

describe('RecentValues', () => {
  it('tells apart texts of any length that differ in one byte, wherever it is', () => {
    const recent = new RecentValues((bytes) => bytes.toString());
    const texts = Array.from({ length: 140 }, (_, length) => 'a'.repeat(length)).flatMap((same) =>
      [...same].flatMap((_, at) => [same, `${same.slice(0, at)}b${same.slice(at + 1)}`]),
    );
    const read = (text: string): string => recent.get(Buffer.from(`<${text}`), 1, text.length);
    expect(['', ...texts].filter((text) => read(text) !== text)).toEqual([]);
  });

  it('reads the names of the usual headers only once', () => {
    const names = ['specversion', 'id', 'source', 'type', 'subject', 'time', 'dataschema']
      .concat('partitionkey', 'tenant', 'traceparent', 'tracestate')
      .map((name) => `ce_${name}`)
      .concat('content-type', 'traceparent', 'tracestate');
    let reads = 0;
    const recent = new RecentValues(() => (reads += 1));
    const readAll = (): number => {
      const before = reads;
      for (const name of names) recent.get(Buffer.from(name), 0, name.length);
      return reads - before;
    };
    expect([readAll(), readAll()]).toEqual([names.length, 0]);
  });
});
