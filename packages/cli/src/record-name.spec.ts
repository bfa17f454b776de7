import { startCommand } from '../../../test/support/command-line.js';
import type { Host } from './host.js';

/** Runs a command on a server with the keys `k0` to `k19`. @returns each list's `name`, and the retried ids */
async function requestsOf(line: string) {
  const letters = Array.from({ length: 20 }, (_, offset) => ({
    id: `m${offset}`,
    key: `k${offset}`,
    partition: 0,
    offset,
  }));
  const names: (string | null)[] = [];
  let ids: string[] | undefined;
  const fetch: Host['fetch'] = async (url, { method, body }) => {
    if (method === 'POST') ({ ids } = (await new Response(body).json()) as { ids: string[] });
    const { pathname, searchParams } = new URL(url);
    if (!pathname.endsWith('/dead-letters')) return Response.json({ total: 1, error: {} });
    const name = searchParams.get('name');
    names.push(name);
    const data = letters.filter(({ key }) => name === null || key === name);
    return Response.json({ data, nextCursor: null });
  };
  await startCommand(line, { fetch }).ended;
  return { names, ids };
}

describe('a command that names dead letters', () => {
  it('lets Millrace search for each of a few names', async () => {
    expect(await requestsOf('dead-letters show q k7')).toEqual({ names: ['k7'] });
    expect(await requestsOf('dead-letters retry q k7 k3')).toEqual({
      names: ['k7', 'k3'],
      ids: ['m7', 'm3'],
    });
  });

  it('reads the whole list once for many names, or for one that is too long to send', async () => {
    const many = (prefix: string) => Array.from({ length: 11 }, (_, at) => prefix + at);
    expect(await requestsOf(`dead-letters retry q ${many('k').join(' ')}`)).toEqual({
      names: [null],
      ids: many('m'),
    });
    expect(await requestsOf(`dead-letters show q ${'k'.repeat(1_025)}`)).toEqual({ names: [null] });
  });
});
