import { resolve } from 'node:path';

import { CONSOLE_SOURCES, readSources } from './support/sources.js';

const RAW_HTML =
  /(inner|outer|insertAdjacent|set)HTML|srcdoc|document\.write|DOMParser|createContextualFragment/i;

describe('the console', () => {
  it('never turns text into HTML', () => {
    const sources = readSources(resolve(import.meta.dirname, '../..'), CONSOLE_SOURCES);
    expect(sources.map(({ path }) => path)).toContain('web/src/main.tsx');
    expect(sources.filter(({ text }) => RAW_HTML.test(text)).map(({ path }) => path)).toEqual([]);
  });

  it.each([
    '<p dangerouslySetInnerHTML={html} />',
    'node.innerHTML = text',
    '<iframe srcDoc={text} />',
  ])('is found out by %s', (code) => {
    expect(code).toMatch(RAW_HTML);
  });
});
