import { blocksIn, readPages } from '../docs/support/blocks.js';
import { uncovered } from '../docs/support/uncovered.js';

describe('the code blocks of README and docs/', () => {
  it('are all run by test/docs, or parsed for a stated reason', () => {
    const pages = readPages();
    expect(pages.map(({ path }) => path)).toContain('docs/jobs/retries.md');
    expect(pages.flatMap(({ blocks }) => uncovered(blocks))).toEqual([]);
  });

  it.each([
    ['```js\nwork();\n```', 'nothing runs it'],
    ['  ~~~\n  in a list\n  ~~~', 'nothing runs it'],
    ['<!-- test: file a.mjs -->\n```js\nwork();\n```', 'no block uses the file'],
    ['<!-- test: output -->\n```json\n{}\n```', 'follows no command'],
    ['<!-- test: diagram -->\n```js\nwork();\n```', 'is no diagram'],
    ['<!-- test: not-run -->\n```sh\nls\n```', 'invalid annotation not-run'],
    ['<!-- test: print a -->\n```sh\nls\n```', 'invalid annotation print'],
    ['<!-- test: not-run needs Docker -->\n```sh\ndocker "\n```', 'cannot be parsed'],
    ['<!-- test: not-run needs KEDA -->\n```yaml\na: [\n```', 'cannot be parsed'],
    ['<!-- test: not-run needs Redis -->\n```js\nwork(;\n```', 'cannot be parsed'],
  ])('detect %j', (text, fault) => {
    expect(uncovered(blocksIn('page.md', text))).toEqual([`page.md:1: ${fault}`]);
  });
});
