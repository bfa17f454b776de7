import type { HttpAdapterHost } from '@nestjs/core';
import { fastify } from 'fastify';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';

import { ConsoleFiles } from '#modules/activity/console/http/console-files.js';
import { ConsoleRoutes } from '#modules/activity/console/http/console-routes.js';
import { Project } from '../scripts/project.js';

const root = resolve(import.meta.dirname, '../../..');

/** Serves the console of a project's folder. @returns a function that requests a path */
function serve(folder: string, origins: readonly string[] = []) {
  const server = fastify();
  const host = { httpAdapter: { getInstance: () => server } } as unknown as HttpAdapterHost;
  new ConsoleRoutes(host, new ConsoleFiles(folder), { url: undefined, origins }).onModuleInit();
  return (url: string, encodings = '') =>
    server.inject({ url, headers: { 'accept-encoding': encodings } });
}

const scriptOf = (page: string): string => /src="([^"]+\.js)"/.exec(page)![1]!;

describe('the built console', () => {
  const get = serve(root);
  const filesLike = (pattern: RegExp) =>
    readdirSync(join(root, 'web/dist'), { recursive: true, encoding: 'utf8' })
      .filter((name) => pattern.test(name))
      .map((name) => join(root, 'web/dist', name));

  beforeAll(() =>
    promisify(execFile)(process.execPath, [join(root, 'scripts/build.mjs'), 'console']),
  );

  it('has a portal of less than 150 kB with Brotli, whose code names no internals', () => {
    const bytes = filesLike(/^portal.*\.br$/).reduce((sum, path) => sum + statSync(path).size, 0);
    expect(bytes).toBeGreaterThan(50_000);
    expect(bytes).toBeLessThan(150_000);
    const words = filesLike(/^portal.*\.(?:html|css|js)$/).flatMap(
      (path) => readFileSync(path, 'utf8').match(/millrace|kafka|partition|\/console/gi) ?? [],
    );
    expect(words).toEqual([]);
  });

  it('loads nothing from other hosts, and forbids it', async () => {
    const loadsUrl =
      /(?:\b(?:src|href)=|\burl\(|\bimport ?\(?|\bfrom|\bfetch\()["'`]?(?:https?:)?\/\//;
    expect('@import "https://fonts.example"').toMatch(loadsUrl);
    expect(
      filesLike(/\.(?:html|css|js)$/).filter((path) => loadsUrl.test(readFileSync(path, 'utf8'))),
    ).toEqual([]);
    const { headers } = await get('/console');
    expect(headers['content-security-policy']).toMatch(
      /^default-src 'none'(?:; [a-z-]+ '(?:self|none)')+$/,
    );
  });

  it('can never be framed, and the portal only by the named origins', async () => {
    const origins = ['https://app.example', 'https://*.app.example'];
    const ancestorsOf = async (path: string, named: readonly string[]) => {
      const { headers } = await serve(root, named)(path);
      const [, ancestors] = /frame-ancestors (.*)/.exec(
        String(headers['content-security-policy']),
      )!;
      return [ancestors, headers['x-frame-options']];
    };
    expect(await ancestorsOf('/console', origins)).toEqual(["'none'", 'DENY']);
    expect(await ancestorsOf('/portal/assets/a.js', origins)).toEqual([
      origins.join(' '),
      undefined,
    ]);
    expect(await ancestorsOf('/portal/assets/a.js', [])).toEqual(["'none'", undefined]);
    expect((await get('/portal/assets/..%2f..%2findex.html')).statusCode).toBe(404);
  });

  it.each([
    '/console',
    '/console/',
    '/console/topics/node.js?q=a',
    '/console/.built.json',
    '/console/..%2findex.html',
    '/console/%25.js',
  ])('returns its page for %s', async (path) => {
    const { body, headers } = await get(path);
    expect(body).toContain('<div id="root">');
    expect(headers).toMatchObject({
      'cache-control': 'no-cache',
      'content-type': 'text/html; charset=utf-8',
    });
  });

  it('returns immutable assets in the best encoding that the browser accepts', async () => {
    const script = scriptOf((await get('/console')).body);
    const { body, headers } = await get(script);
    expect(headers['cache-control']).toContain('immutable');
    expect(String(brotliDecompressSync((await get(script, 'gzip, br')).rawPayload))).toBe(body);
    expect(String(gunzipSync((await get(script, 'br;q=0, gzip')).rawPayload))).toBe(body);
  });

  it.each(['gone.js', '..%2f..%2findex.html'])('has no asset %s', async (name) => {
    expect((await get(`/console/assets/${name}`)).statusCode).toBe(404);
  });
});

describe("the console's build", () => {
  let project: Project;
  let get: ReturnType<typeof serve>;
  const write = (path: string, text: string) => writeFile(join(project.directory, path), text);
  const script = async () => `/console${scriptOf((await get('/console')).body)}`;

  beforeEach(async () => {
    project = await Project.create();
    get = serve(project.directory);
    await mkdir(join(project.directory, 'web'));
    await write('package-lock.json', '{}');
    const config = `export default { root: ${JSON.stringify(join(project.directory, 'web'))} };`;
    await write('web/vite.config.ts', config);
    await write('web/vite.portal.config.ts', config);
    await write('web/index.html', '<script type="module" src="/main.js"></script>');
    await write('web/main.js', 'alert("first")');
  });
  afterEach(() => rm(project.directory, { recursive: true }));

  it('runs beside itself, only after a change, and keeps the last good result', async () => {
    await Promise.all([project.build('console'), project.build('console')]);
    expect(await project.build('console')).toEqual([]);
    const first = await script();

    await write('web/main.js', 'alert(');
    await expect(project.build('console')).rejects.toThrow('The target console was not built');
    expect((await get(first)).body).toContain('first');

    await write('web/main.js', 'alert("second")');
    await project.build('console');
    expect((await get(await script())).body).toContain('second');
    expect((await get(first)).statusCode).toBe(404);
  });

  it('follows a start, and ends with the process that started it', async () => {
    // This start exits as soon as its build runs, and the build would never finish.
    await project.write(
      'platform/split.ts',
      `import { existsSync } from 'node:fs';
      setInterval(() => existsSync(new URL('../../building', import.meta.url)) && process.exit(0), 20);`,
    );
    await write(
      'web/vite.config.ts',
      `import { writeFileSync } from 'node:fs';
      writeFileSync(${JSON.stringify(join(project.directory, 'building'))}, '');
      export default new Promise(() => setInterval(() => {}, 1000));`,
    );
    // The build shares the start's stderr, so this waits for both.
    await expect(project.run('start-split')).resolves.toContain('Built application');
  });

  it('says what to do without development dependencies', async () => {
    await rm(join(project.directory, 'node_modules'));
    await expect(project.build('console')).rejects.toThrow('npm ci --include=dev');
    const { statusCode, body } = await get('/console');
    expect([statusCode, body]).toEqual([503, expect.stringContaining('npm ci --include=dev')]);
  });
});
