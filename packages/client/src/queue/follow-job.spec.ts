import { Millrace, type FollowOptions } from '../index.js';

const state = (version: string, more = {}) =>
  Response.json({ version, state: version === 'end' ? 'completed' : 'running', ...more });
const expired = () => Response.json({ code: 'AUTH.TOKEN_INVALID' }, { status: 401 });

async function follow(responses: Response[], options?: FollowOptions) {
  const queries: Record<string, string>[] = [];
  const fetch = async (url: string) => {
    queries.push(Object.fromEntries(new URL(url).searchParams));
    return responses.shift()!;
  };
  const millrace = new Millrace({ apiKey: 'key', fetch, onRetry() {} });
  const versions: unknown[] = [];
  for await (const { version } of millrace.queue('q').follow('id', options)) versions.push(version);
  return { versions, queries };
}

describe('following a job', () => {
  it('yields each change once, through a restart, and stays with the copy that it found', async () => {
    const at = { partition: 1, offset: 7 };
    const down = new Response('', { status: 503 });
    const { versions, queries } = await follow([
      state('a', at),
      down,
      state('a', at),
      state('end'),
    ]);
    expect(versions).toEqual(['a', 'end']);
    expect(queries[3]).toEqual({ partition: '1', offset: '7', after: 'a', waitSeconds: '20' });
  });

  it('gets a new token only when the last one has expired', async () => {
    let count = 0;
    const token = () => `t${(count += 1)}`;
    const { queries } = await follow([state('a'), expired(), state('end')], { token });
    expect(queries.map((query) => query['access_token'])).toEqual(['t1', 't1', 't2']);
  });

  it('fails if the new token is rejected too', async () => {
    const following = follow([state('a'), expired(), expired()], { token: 'old' });
    await expect(following).rejects.toMatchObject({ status: 401 });
  });
});
