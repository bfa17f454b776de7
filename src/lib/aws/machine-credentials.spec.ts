import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { MachineCredentials } from './machine-credentials.js';

const HOUR_MS = 3_600_000;
const ROLES = '/latest/meta-data/iam/security-credentials/';
const expected = { accessKeyId: 'id', secretAccessKey: 'secret', sessionToken: 'token' };

/** An answer of the container's or the instance's endpoint. */
const temporary = (AccessKeyId = 'id', lifeMs = HOUR_MS) =>
  JSON.stringify({
    AccessKeyId,
    SecretAccessKey: 'secret',
    Token: 'token',
    Expiration: new Date(Date.now() + lifeMs),
  });

const assumed = () => `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>
<Credentials><AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
<SessionToken>token</SessionToken><Expiration>${new Date(Date.now() + HOUR_MS).toISOString()}</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;

const DENIED = `<ErrorResponse><Error><Code>AccessDenied</Code>
<Message>Not for arn:aws:iam::123456789012:role/hush</Message></Error></ErrorResponse>`;

type Reply = readonly [status: number, body: string];

describe("the machine's credentials", () => {
  const before = { ...process.env };
  let [url, folder] = ['', ''];
  let reply: (request: IncomingMessage, body: string) => Reply | Promise<Reply>;
  const server = createServer((request, response) => {
    void text(request)
      .then((body) => reply(request, body))
      .then(([status, body]) => response.writeHead(status).end(body));
  });

  const forget = () => {
    for (const name of Object.keys(process.env))
      if (name.startsWith('AWS_')) delete process.env[name];
  };
  const set = (variables: Record<string, string>) => Object.assign(process.env, variables);
  async function asServiceAccount() {
    await writeFile(join(folder, 'token'), 'of-the-pod');
    set({
      AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token'),
      AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/hush',
      AWS_ENDPOINT_URL_STS: url,
      AWS_REGION: 'eu-central-1',
    });
  }

  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    folder = await mkdtemp(join(tmpdir(), 'millrace-aws-'));
  });
  beforeEach(() => {
    forget();
    reply = () => [404, ''];
    set({
      AWS_CONFIG_FILE: join(folder, 'none'),
      AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
      AWS_EC2_METADATA_SERVICE_ENDPOINT: url,
    });
  });
  afterAll(async () => {
    forget();
    Object.assign(process.env, before);
    server.close().closeAllConnections();
    await rm(folder, { recursive: true });
  });

  it('come from the environment', async () => {
    set({ AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret', AWS_SESSION_TOKEN: 'token' });
    expect(await new MachineCredentials().get()).toEqual(expected);
  });

  it('come from a web identity', async () => {
    await asServiceAccount();
    reply = (_, body) =>
      body.includes('WebIdentityToken=of-the-pod') ? [200, assumed()] : [403, DENIED];
    expect(await new MachineCredentials().get()).toMatchObject(expected);
  });

  it("come from the container's endpoint, and are kept", async () => {
    set({ AWS_CONTAINER_CREDENTIALS_FULL_URI: url, AWS_CONTAINER_AUTHORIZATION_TOKEN: 'task' });
    reply = ({ headers }) => (headers.authorization === 'task' ? [200, temporary()] : [401, '']);
    const machine = new MachineCredentials();
    expect(await machine.get()).toMatchObject(expected);
    reply = () => [200, temporary('next')];
    expect(await machine.get()).toMatchObject(expected);
  });

  it('come from instance metadata that requires a token', async () => {
    reply = ({ method, url: path, headers }) => {
      if (method === 'PUT') return [200, 'session'];
      if (headers['x-aws-ec2-metadata-token'] !== 'session') return [401, ''];
      return [200, path === ROLES ? 'writer' : temporary()];
    };
    expect(await new MachineCredentials().get()).toMatchObject(expected);
  });

  it('are renewed before they expire', async () => {
    set({ AWS_CONTAINER_CREDENTIALS_FULL_URI: url });
    reply = () => [200, temporary('id', 30_000)];
    const machine = new MachineCredentials();
    await machine.get();
    reply = () => [200, temporary('next')];
    expect(await machine.get()).toMatchObject({ accessKeyId: 'next' });
  });

  it('are missing on a machine without a role, until it gets one', async () => {
    const machine = new MachineCredentials();
    await expect(machine.get()).rejects.toMatchObject({ code: 'AWS.ROLE_UNAVAILABLE' });
    reply = ({ url: path }) => [200, path === ROLES ? 'writer' : temporary()];
    expect(await machine.get()).toMatchObject(expected);
  });

  it('name the reason of a refusal, but not the role', async () => {
    await asServiceAccount();
    reply = () => [403, DENIED];
    const { message } = (await new MachineCredentials().get().catch((error) => error)) as Error;
    expect(message).toContain('AccessDenied');
    expect(message).not.toContain('hush');
  });

  it('are asked for again after a request without an answer', async () => {
    await asServiceAccount();
    let requests = 0;
    reply = () => ((requests += 1) === 1 ? new Promise(() => {}) : [200, assumed()]);
    const machine = new MachineCredentials(200);
    let found;
    while (found === undefined) found = await machine.get().catch(() => undefined);
    expect(found).toMatchObject(expected);
  });
});
