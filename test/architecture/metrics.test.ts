import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');

const namesIn = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, name]) => name ?? '').sort();

describe('the metrics of docs/reference/metrics.md', () => {
  const page = readFileSync(join(root, 'docs/reference/metrics.md'), 'utf8');
  const documented = namesIn(page, /^\| `(millrace_[a-z_]+)`/gm);
  const made = readSources(root, 'src').flatMap(({ text }) =>
    namesIn(text, /'(millrace_[a-z_]+)'/g),
  );

  it('are those that the source makes, each once', () => {
    expect(made.length).toBeGreaterThan(10);
    expect(documented).toEqual(made.toSorted());
  });

  it("end in _total if they are counters, and only then, and so do Node's", async () => {
    const ours = [...page.matchAll(/^\| `(millrace_\w+)` +\| (\w*)/gm)];
    const nodes = (await new MetricsRegistry().metrics()).matchAll(/^# TYPE (\w+) (\w+)/gm);
    const wrong = [...ours, ...nodes].filter(
      ([, name, type]) => name!.endsWith('_total') !== (type === 'counter'),
    );
    expect(ours).toHaveLength(documented.length);
    expect(wrong.map(([, name]) => name)).toEqual([]);
  });
});
