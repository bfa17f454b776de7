import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { envFile, advertising, portFor, serverEnvironment } from './environment.js';

describe('--advertise', () => {
  it.each(['kafka', 'shop_kafka-1.local', '172.17.0.1'])('takes %s, at exact ports', (name) => {
    expect(advertising(name, {})).toMatchObject({ MILLRACE_KAFKA_PORT: '9092' });
  });

  it.each(['', 'kafka:9092', '-x', '1.2.3', 'localhost', '0.0.0.0'])('refuses "%s"', (name) => {
    expect(() => advertising(name, {})).toThrow('is not one');
  });

  it.each([
    { MILLRACE_HTTP_HOST: '127.0.0.1' },
    { MILLRACE_KAFKA_LISTEN: '127.0.0.1:9094' },
    { MILLRACE_KAFKA_PORT: '0' },
  ])('refuses %j', (env) => expect(() => advertising('kafka', env)).toThrow('Remove'));

  it('is not turned on by a variable', () => {
    const set = { MILLRACE_DEV_ADVERTISE: 'kafka' };
    expect(serverEnvironment(set, set).env).not.toMatchObject(set);
  });
});

describe('the ports of millrace dev', () => {
  it('differ for starts whose servers do not listen yet', async () => {
    const ports = await Promise.all([1, 2, 3].map(() => portFor('--port', undefined, 18_080)));
    expect(new Set(ports).size).toBe(3);
  });
});

describe("dev's .env", () => {
  const read = (bytes: Buffer) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'millrace-env-'));
    writeFileSync(join(folder.path, '.env'), bytes);
    return envFile({}, join(folder.path, '.env'));
  };

  it('keeps its first variable after a byte order mark', () => {
    expect(read(Buffer.from('\ufeffA=Köln\r\nB=2\r\n'))).toEqual({ A: 'Köln', B: '2' });
  });

  it.each(['latin1', 'utf16le'] as const)('is refused in %s', (encoding) => {
    expect(() => read(Buffer.from('A=Köln', encoding))).toThrow(/Line 1 of .*\.env is not UTF-8/);
  });
});
