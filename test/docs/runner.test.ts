import { blocksIn } from './support/blocks.js';
import { runPage } from './support/run-page.js';

const block = (code: string, notes = '', language = 'sh'): string =>
  `<!-- test: ${notes} -->\n\n~~~${language}\n${code}\n~~~\n`;
const run = (page: string) => runPage(blocksIn('page.md', page));
const server = block(
  'PORT=3000 node "$DOCS/fixtures/receiver.mjs"',
  'background server; prints listening',
);
const answer = block(`echo '{"data":[{"id":1}]}'`);

describe('the runner of pages', () => {
  it('keeps variables, saves files and retries', async () => {
    const page = [
      block('NAME=a/b.txt'),
      block('hello', 'file a/b.txt', 'text'),
      block('cat $NAME >> all; cat all', 'retry; prints hello hello'),
      answer + block('{"data":[{"id":2}]}', 'output', 'json'),
    ];
    await expect(run(page.join(''))).resolves.toBeUndefined();
  });

  it.each([
    ['a failure before the last line', block('false\ntrue'), 'page.md:1\n'],
    ['a failure in a pipe', block('false | cat'), 'page.md:1\n'],
    ['a missing failure', block('true', 'fails'), 'page.md:1\n'],
    ['other output', block('echo a', 'prints b; prints a'), 'page.md:1\n'],
    ['a missing field', answer + block('{"data":[{"uid":1}]}', 'output', 'json'), 'page.md:1\n'],
    ['another type', answer + block('{"data":[{"id":"1"}]}', 'output', 'json'), 'page.md:1\n'],
    ['an ignored HTTP error', server + block('echo "$(curl -s 127.0.0.1:3000)"'), 'out of order'],
    [
      'a service that died',
      block('false', 'background a') + block('is_running a', 'retry; fails'),
      'a failed',
    ],
  ])('detects %s', async (_, page, message) => {
    await expect(run(page)).rejects.toThrow(message);
  });
});
