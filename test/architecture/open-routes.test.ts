import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

import type { Contract } from '#kafka/contracts/contract.js';
import { publicCommands } from '#kafka/contracts/index.js';
import { commands, routes } from '../support/access-table.js';
import { narrowScopeOf } from '../support/narrow-scopes.js';
import { declaredRoutes } from './support/declared-routes.js';
import { openRoutes } from './support/open-routes.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const folder = join(root, 'src/kafka/contracts');

async function internalRequests(): Promise<ReadonlySet<string>> {
  const files = readdirSync(folder).filter((file) => file.endsWith('.contracts.ts'));
  const exported = await Promise.all(
    files.map((file) => import(join(folder, file)) as Promise<Record<string, Contract>>),
  );
  return new Set(
    exported
      .flatMap((each) => Object.entries(each))
      .filter(([, each]) => each?.kind === 'request' && each.access === 'internal')
      .map(([name]) => name),
  );
}

describe('routes and commands', () => {
  it('each say which scope they need', async () => {
    const sources = readSources(root, 'src');
    expect(sources.some(({ text }) => text.includes('@RequireScope('))).toBe(true);
    expect(openRoutes(sources, await internalRequests())).toEqual([]);
  });

  it('are found out when they say nothing', () => {
    const text = "class C {\n  @Get('x')\n  @HttpCode(200)\n  async read() {}\n}";
    expect(openRoutes([{ path: 'c.ts', text }], new Set())).toEqual(["c.ts: @Get('x')"]);
  });

  it('of the inside need no scope, as the transport checks their signature', () => {
    const text = 'class C {\n  @HandlesRequest(countThings)\n  count() {}\n}';
    expect(openRoutes([{ path: 'c.ts', text }], new Set(['countThings']))).toEqual([]);
  });

  it('each have a row in test/support/access-table.ts, which says who may use them', () => {
    const rows = Object.keys(routes).map((route) => route.replace(' /v1/', ' /'));
    // Only `millrace dev` has these, and test/crash/dev.slow.test.ts checks who may use them.
    rows.push('POST /dev/links', 'GET /dev/links/{code}', 'POST /dev/records');
    expect(declaredRoutes(readSources(root, 'src')).toSorted()).toEqual(rows.toSorted());
    expect(publicCommands.map(({ name }) => name)).toEqual(Object.keys(commands).toSorted());
  });

  it.each(publicCommands)(
    'have the same access: $name and its REST twin',
    ({ name, twin, scopes }) => {
      const { scope, orRead, orManage, limit } = commands[name]!;
      for (const route of twin) {
        expect(narrowScopeOf(route)).toBe(narrowScopeOf(name));
        const row = routes[route];
        expect([row?.scope, row?.orRead, row?.orManage, row?.limit]).toEqual([
          scope,
          orRead,
          orManage,
          limit,
        ]);
      }
      if (scope !== 'any')
        expect(scopes).toEqual(
          [scope, orRead && 'read', orManage && 'manage', narrowScopeOf(name)].filter(Boolean),
        );
    },
  );

  it('are found wherever they are declared', () => {
    const controller =
      "@Controller('a/:id')\nclass C {\n  @Get()\n  read() {}\n  @Post('b')\n  do() {}\n}";
    const fastify = "server.put<Route>(\n  '/v1/c/:name',";
    const sources = [controller, fastify].map((text) => ({ path: 'c.ts', text }));
    expect(declaredRoutes(sources)).toEqual(['GET /a/{id}', 'POST /a/{id}/b', 'PUT /c/{name}']);
  });
});
