import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadEnvFile } from './env-file.js';
import { StartRefused } from './start-refused.js';

describe('.env', () => {
  const before = { ...process.env };
  let directory: string;
  let path: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'millrace-env-'));
    path = join(directory, '.env');
    for (const name of Object.keys(process.env))
      if (/^(?:MILLRACE_|KAFKA_|SCHEMA_|DATABASE_|NODE_EXTRA|PG|POSTGRES_)/.test(name))
        delete process.env[name];
  });
  afterEach(async () => {
    for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
    Object.assign(process.env, before);
    await rm(directory, { recursive: true });
  });

  async function load(text: string) {
    await writeFile(path, text);
    return loadEnvFile(directory);
  }

  it('may be missing', async () => {
    expect(await loadEnvFile(directory)).toBeUndefined();
  });

  it('sets what the real environment lacks, where even an empty value wins', async () => {
    Object.assign(process.env, { MILLRACE_HTTP_PORT: '1', DATABASE_URL: '' });
    const file = await load('MILLRACE_HTTP_PORT=2\nDATABASE_URL=postgres://db\nKAFKA_BROKERS=k');
    expect(file).toEqual({ path, names: ['KAFKA_BROKERS'], warnings: [] });
    expect(process.env).toMatchObject({
      MILLRACE_HTTP_PORT: '1',
      DATABASE_URL: '',
      KAFKA_BROKERS: 'k',
    });
  });

  it("takes the schema registry's variables", async () => {
    expect((await load('SCHEMA_REGISTRY_URL=http://r'))?.names).toEqual(['SCHEMA_REGISTRY_URL']);
  });

  it('may have a byte order mark, CRLF, comments, quotes and export', async () => {
    const file = await load(
      '\uFEFFKAFKA_SSL=1 # yes\r\n# KAFKA_BROKERS=k\r\nexport KAFKA_SASL_PASSWORD="a#$b"\r\n',
    );
    expect(file).toEqual({ path, names: ['KAFKA_SSL', 'KAFKA_SASL_PASSWORD'], warnings: [] });
    expect(process.env).toMatchObject({ KAFKA_SSL: '1', KAFKA_SASL_PASSWORD: 'a#$b' });
  });

  it('keeps the variables of Compose and of other programs out of the process', async () => {
    const environment = { ...process.env };
    const file = await load('POSTGRES_PASSWORD=secret\nNODE_ENV=other\nPORT=3000');
    expect(file).toEqual({ path, names: [], warnings: [] });
    expect({ ...process.env }).toEqual(environment);
  });

  it.each([
    ['NODE_EXTRA_CA_CERTS=secret', 'NODE_EXTRA_CA_CERTS has no effect in .env. Set it in'],
    ['PGPASSWORD=secret', 'PGPASSWORD has no effect in .env. Set it in'],
    ['MILLRACE_IGNORE_ENV_FILE=true', 'MILLRACE_IGNORE_ENV_FILE has no effect in .env.'],
    ['MILLRACE_ADMIN_KEY secret', 'MILLRACE_ADMIN_KEY has no effect in .env, because "="'],
    ['DATABASE_URL=postgres://u:${secret}@db', 'DATABASE_URL in .env contains "${…}"'],
  ])('warns of the line %s, without its value', async (line, warning) => {
    const file = await load(line);
    expect(file?.warnings).toEqual([expect.stringContaining(warning)]);
    expect(JSON.stringify(file)).not.toContain('secret');
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a directory', () => mkdir(path)],
    ['a broken link', () => symlink(join(directory, 'gone'), path)],
    ['UTF-16', () => writeFile(path, '\uFEFFKAFKA_BROKERS=k', 'utf16le')],
  ])('is refused in one line if it is %s, unless it is ignored', async (_, create) => {
    await create();
    const refusal = await loadEnvFile(directory).catch((error: unknown) => error);
    expect(refusal).toBeInstanceOf(StartRefused);
    expect(String(refusal)).toMatch(
      /^.*\.env cannot be read .* set MILLRACE_IGNORE_ENV_FILE=true\.$/,
    );
    process.env['MILLRACE_IGNORE_ENV_FILE'] = 'true';
    expect(await loadEnvFile(directory)).toBeUndefined();
  });
});
