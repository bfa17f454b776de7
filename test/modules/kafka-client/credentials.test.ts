import { createPrivateKey } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jest } from '@jest/globals';

import { Sasl } from '#kafka/client/network/sasl.js';
import { TlsFiles } from '#kafka/client/network/tls-files.js';
import { problemOf } from '#lib/http/problem.js';
import * as pem from '../../support/certificate.js';
import { untilPasses } from '../../support/until-passes.js';

afterEach(() => jest.restoreAllMocks());

describe('the TLS files for Kafka', () => {
  const folder = mkdtempSync(join(tmpdir(), 'millrace-tls-'));
  const paths = { ca: join(folder, 'ca'), cert: join(folder, 'cert'), key: join(folder, 'key') };
  const encrypted = createPrivateKey(pem.privateKey)
    .export({ format: 'pem', type: 'sec1', cipher: 'aes-128-cbc', passphrase: 'hush' })
    .toString();

  beforeEach(() => {
    writeFileSync(paths.ca, pem.localCertificate);
    writeFileSync(paths.cert, pem.certificate);
    writeFileSync(paths.key, pem.privateKey);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([
    ['KAFKA_SSL_CA_FILE must have certificates in PEM', 'ca', 'a Java trust store'],
    ['KAFKA_SSL_CERT_FILE must have certificates in PEM', 'cert', pem.privateKey],
    ['KAFKA_SSL_KEY_FILE must have a private key', 'key', ''],
    ['KAFKA_SSL_KEY_FILE must be the key of the first certificate', 'key', pem.strangersKey],
    ['KAFKA_SSL_KEY_PASSWORD must be the password', 'key', encrypted],
  ] as const)('stop the start: %s', (message, part, content) => {
    writeFileSync(paths[part], content);
    expect(() => new TlsFiles(paths)).toThrow(message);
  });

  it('do not quote a key that stands in place of its path', () => {
    const key = Buffer.from(pem.privateKey).toString('base64');
    expect(() => new TlsFiles({ ...paths, key })).toThrow(/must be a readable file \(E[A-Z]+\)/);
  });

  it('stay in use while a renewal is half done', () => {
    const files = new TlsFiles(paths);
    const first = files.current();
    writeFileSync(paths.cert, pem.strangersCertificate);
    expect(files.current()).toBe(first);
    rmSync(paths.key);
    expect(files.current()).toBe(first);
    expect(files.problem).toMatch(/^KAFKA_SSL_KEY_FILE must be a readable file.*former files/);
    writeFileSync(paths.key, pem.strangersKey);
    expect(files.current().expiresAt?.getUTCFullYear()).toBe(2119);
    expect(files.problem).toBeUndefined();
  });

  it('report an expired certificate', () => {
    jest.spyOn(Date, 'now').mockReturnValue(Date.UTC(2121, 0));
    expect(new TlsFiles(paths).problem).toContain('expired at 2120-01-01');
  });
});

describe('a token for Kafka', () => {
  const client = {
    tokenUrl: 'https://issuer.example/token',
    clientId: 'millrace',
    clientSecret: 'hush',
    authentication: 'basic',
    scope: null,
    parameters: {},
  } as const;

  it('goes out with the extensions, and is hidden and replaced after a refusal', async () => {
    const names = ['first-token', 'second-token'];
    jest
      .spyOn(globalThis, 'fetch')
      .mockImplementation(async () => Response.json({ access_token: names.shift() }));
    const sasl = new Sasl({ mechanism: 'oauthbearer', client, extensions: ['a=1', 'b=2'] });
    const token = (await sasl.token())!;
    const sent = await sasl.present(token, async (bytes) => bytes).catch(String);
    expect(sent).toBe('Error: n,,\x01auth=Bearer first-token\x01a=1\x01b=2\x01\x01');
    expect(sasl.refused('kafka:9093', 'Bad: first-token', token).message).toContain(
      '(Bad: [hidden])',
    );
    await untilPasses(async () => expect((await sasl.token())?.value).toBe('second-token'));
  });

  it("outlasts one broker's refusal while the issuer is away", async () => {
    const answers = [Response.json({ access_token: 'only-token' })];
    jest
      .spyOn(globalThis, 'fetch')
      .mockImplementation(async () => answers.pop() ?? new Response('', { status: 503 }));
    const sasl = new Sasl({ mechanism: 'oauthbearer', client, extensions: [] });
    const refusal = sasl.refused('kafka:9093', 'No keys', await sasl.token());
    expect(JSON.stringify(problemOf(refusal))).not.toContain('No keys');
    await untilPasses(async () => expect(sasl.problem).toContain('503'));
    expect((await sasl.token())?.value).toBe('only-token');
  });
});
