import { jest } from '@jest/globals';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { Agent, request } from 'undici';

import { webhooksConfig } from '#lib/config/webhooks.config.js';
import { AddressGuard } from '#lib/net/address-guard.js';
import { connectTimeoutMs } from '#lib/net/connect-limits.js';
import { EgressProxy } from '#lib/net/egress-proxy.js';
import { guardedConnector, type TargetTls } from '#lib/net/guarded-connector.js';
import { designClientCertificate } from '#modules/subscriptions/domain/webhook/client-certificate.js';
import { designOAuth2 } from '#modules/subscriptions/domain/webhook/oauth2-client.js';
import { WebhookSender } from '#modules/webhooks/sending/webhook-sender.js';
import type { WebhookTargetSettings } from '#modules/webhooks/sending/webhook-target.js';
import { freePort } from '#platform/free-port.js';
import * as pem from '../../../support/certificate.js';
import { misbehave, Receiver } from '../../../support/receiver.js';
import { untilPasses } from '../../../support/until-passes.js';
import { nameChecks, outgoing, targetAt } from './sending-harness.js';

const delivered = { outcome: 'delivered' };
const failed = (code: string) => ({ outcome: 'failed', error: { code: `WEBHOOKS.${code}` } });

const cleanUps: (() => unknown)[] = [];
let receiver: Receiver;
let warnings: string[];
let nowMs: number;

beforeEach(async () => {
  receiver = await Receiver.listen();
  cleanUps.push(() => receiver.close());
  warnings = [];
  nowMs = 0;
});
afterEach(async () => {
  jest.restoreAllMocks();
  for (const cleanUp of cleanUps.splice(0).toReversed()) await cleanUp();
});

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanUps.push(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** Leads to 127.0.0.1 too, but differs from the proxy's own address. */
const ALIAS = '127.0.0.9';

/** A proxy that opens tunnels to 127.0.0.1, and answers 503 for other addresses. */
async function startProxy(server: Server = createServer()) {
  const proxy = {
    port: await listen(server),
    asked: [] as { url?: string; authorization?: string }[],
    refuse: undefined as ((socket: Socket) => unknown) | undefined,
  };
  server.on('connect', ({ url, headers }, socket: Socket) => {
    proxy.asked.push({ url, authorization: headers['proxy-authorization'] });
    socket.on('error', () => socket.destroy());
    if (proxy.refuse) return void proxy.refuse(socket);
    const { hostname, port } = new URL(`tcp://${url}`);
    if (hostname !== '127.0.0.1' && hostname !== ALIAS)
      return void socket.end('HTTP/1.1 503 No\r\n\r\n');
    const onward = connect(Number(port), '127.0.0.1', () => {
      socket.write('HTTP/1.1 200 Open\r\n\r\n');
      socket.pipe(onward).pipe(socket);
    });
    onward.on('error', () => socket.destroy());
    socket.on('close', () => onward.destroy());
  });
  return proxy;
}

function proxyAt(url: string, ca?: string): EgressProxy {
  const { proxy } = webhooksConfig({ MILLRACE_WEBHOOK_PROXY_URL: url });
  const clock = { now: () => new Date(), monotonicMs: () => nowMs };
  return new EgressProxy({ ...proxy!, ca }, { warn: (text) => warnings.push(text) }, clock);
}

/** Every name has these addresses. */
const guardOf = (addresses = ['127.0.0.1'], allowed = ['127.0.0.0/8', '::1/128']) =>
  new AddressGuard(allowed, async () => addresses.map((address) => ({ address })));

function senderThrough(proxy: EgressProxy, guard = guardOf()) {
  const sender = new WebhookSender(guard, undefined, undefined, proxy);
  cleanUps.push(() => sender.close());
  return (url = `http://hooks.test:${receiver.port}/`, more?: Partial<WebhookTargetSettings>) =>
    sender.send({ target: targetAt(url, more), event: outgoing() });
}

/** Asks a server with the certificate of hooks.test for the names that it saw in the handshake. */
async function askOverTls(proxy: EgressProxy, host: string, tls: TargetTls = {}) {
  const options = { requestCert: true, rejectUnauthorized: false };
  const port = await listen(
    createTlsServer({ cert: pem.certificate, key: pem.privateKey, ...options }, (asked, answer) =>
      answer.end(JSON.stringify(namesOn(asked.socket))),
    ),
  );
  const connector = guardedConnector(guardOf(), { ca: pem.certificate, ...tls, proxy });
  const dispatcher = new Agent({ connect: connector });
  cleanUps.push(() => dispatcher.destroy());
  return (await request(`https://${host}:${port}/`, { dispatcher })).body.json();
}

const tokensFrom = (tokenUrl: string, useClientCertificate = false) => ({
  oauth2: designOAuth2({ tokenUrl, clientId: 'id', clientSecret: 'secret', useClientCertificate }),
});

const namesOn = (socket: Socket) => ({
  server: (socket as { servername?: string }).servername,
  client: (socket as TLSSocket).getPeerCertificate().subject?.CN ?? null,
});

describe('webhooks through an egress proxy', () => {
  it('keep a tunnel until the name has lost the address at its far end', async () => {
    const { port, asked } = await startProxy();
    const addresses = [ALIAS];
    const check = nameChecks();
    const send = senderThrough(proxyAt(`http://127.0.0.1:${port}`), guardOf(addresses));
    receiver.keepAliveSeconds = 200;
    await send();
    await check();
    await send();
    expect(asked).toHaveLength(1);
    addresses[0] = '127.0.0.2';
    await check();
    await send();
    expect(asked.at(-1)).toMatchObject({ url: `127.0.0.2:${receiver.port}` });
  });

  it('name the checked address to it, and keep its credentials from the receiver', async () => {
    const { port, asked } = await startProxy();
    const guard = guardOf(['10.0.0.1', '127.0.0.1']);
    const send = senderThrough(proxyAt(`http://me:p%40ss:w@127.0.0.1:${port}`), guard);
    expect([await send(), await send()]).toMatchObject([delivered, delivered]);
    const authorization = `Basic ${btoa('me:p@ss:w')}`;
    expect(asked[0]).toMatchObject({ url: `127.0.0.1:${receiver.port}`, authorization });
    const { headers } = receiver.requests[0]!;
    expect(headers.host).toBe(`hooks.test:${receiver.port}`);
    expect(headers).not.toHaveProperty('proxy-authorization');
  });

  it('use it for a connection of their own too', async () => {
    const { port, asked } = await startProxy();
    receiver.respond(() => misbehave.say('HTTP/1.1 100 Go on\r\n\r\nHTTP/1.1 204 Ok\r\n\r\n'));
    expect(await senderThrough(proxyAt(`http://127.0.0.1:${port}`))()).toMatchObject(delivered);
    expect(receiver.requests.at(-1)!.headers.connection).toBe('close');
    expect(asked).toHaveLength(receiver.connections);
  });

  it.each(['hooks.test', '10.0.0.1'])('do not ask it for the forbidden host %s', async (host) => {
    const { port, asked } = await startProxy();
    const send = senderThrough(proxyAt(`http://localhost:${port}`), guardOf(['10.0.0.1'], []));
    expect(await send(`http://${host}/`)).toMatchObject({ outcome: 'refused' });
    expect(await send(undefined, tokensFrom(`http://${host}/`))).toMatchObject(
      failed('TOKEN_FAILED'),
    );
    expect(asked).toEqual([]);
  });

  it('try each address, IPv4 first, and blame the receiver if it reaches none', async () => {
    const { port, asked } = await startProxy();
    const proxy = proxyAt(`http://127.0.0.1:${port}`);
    const send = senderThrough(proxy, guardOf(['::1', '127.0.0.2']));
    expect(await send('https://hooks.test/')).toMatchObject(failed('CONNECTION_FAILED'));
    expect(asked.map(({ url }) => url)).toEqual(['127.0.0.2:443', '[::1]:443']);
    expect([proxy.isFailing, warnings]).toEqual([false, []]);
    const second = senderThrough(proxy, guardOf(['127.0.0.2', '127.0.0.1']));
    expect(await second()).toMatchObject(delivered);
  });

  it('blame the receiver if it stays silent, as it does while it connects', async () => {
    const silent = await startProxy();
    silent.refuse = (socket) => socket.resume().on('end', () => socket.end());
    // After the proxy's start and the attempt's, the time for connecting is almost over.
    const times = [0, 0];
    const clock = { now: () => new Date(), monotonicMs: () => times.pop() ?? connectTimeoutMs - 1 };
    const proxy = new EgressProxy({ origin: `http://127.0.0.1:${silent.port}` }, console, clock);
    const opening = proxy.open([{ address: '127.0.0.1', family: 4, permitted: true }], 443);
    await expect(opening).rejects.toMatchObject({ code: 'UND_ERR_CONNECT_TIMEOUT' });
  });

  it.each([
    ['HTTP 407', 'HTTP/1.1 407 Who?\r\n\r\n', true],
    ['HTTP 403', 'HTTP/1.1 403 No\r\nContent-Length: 2\r\n\r\nNo', false],
    ['HPE_INVALID_CONSTANT', 'SSH-2.0\r\n', true],
    ['ECONNRESET', '', true],
  ])('blame it for %s, warn once, and never go around it', async (reason, answer, isFailing) => {
    const refusing = await startProxy();
    refusing.refuse = (socket) => socket.end(answer);
    const proxy = proxyAt(`http://me:hunter2@127.0.0.1:${refusing.port}`);
    const send = senderThrough(proxy);
    const message = `The egress proxy opened no connection (${reason}). The receiver is not at fault.`;
    for (const result of [await send(), await send()])
      expect(result).toHaveProperty('error', { code: 'WEBHOOKS.PROXY_FAILED', message });
    expect([receiver.connections, proxy.isFailing]).toEqual([0, isFailing]);
    expect(warnings).toEqual([expect.stringContaining(`proxy http://127.0.0.1:${refusing.port} `)]);
    expect(warnings[0]).not.toContain('hunter2');
    refusing.refuse = undefined;
    expect([await send(), proxy.isFailing]).toMatchObject([delivered, false]);
  });

  it('blame it if it is down, or its certificate is not trusted', async () => {
    const secure = createTlsServer({ cert: pem.localCertificate, key: pem.localKey });
    for (const url of ['http://127.0.0.1:1', `https://localhost:${await listen(secure)}`])
      expect(await senderThrough(proxyAt(url))()).toMatchObject(failed('PROXY_FAILED'));
    expect(warnings[1]).toContain('NODE_EXTRA_CA_CERTS');
    expect(receiver.connections).toBe(0);
  });

  it('blame it, and not the token endpoint, if it is down', async () => {
    const send = senderThrough(proxyAt('http://127.0.0.1:1'));
    expect(await send(undefined, tokensFrom(receiver.url))).toMatchObject(failed('PROXY_FAILED'));
    expect(receiver.connections).toBe(0);
  });

  it('keep the TLS with it apart from the TLS with the receiver', async () => {
    const options = { requestCert: true, rejectUnauthorized: false };
    const secure = createTlsServer({ cert: pem.localCertificate, key: pem.localKey, ...options });
    const seen: object[] = [];
    secure.on('secureConnection', (socket) => seen.push(namesOn(socket)));
    const { port } = await startProxy(secure);
    const proxy = proxyAt(`https://localhost:${port}`, pem.localCertificate);
    const client = { cert: pem.strangersCertificate, key: pem.strangersKey };
    const names = { server: 'hooks.test', client: 'stranger.test' };
    expect(await askOverTls(proxy, 'hooks.test', client)).toEqual(names);
    expect(seen).toEqual([{ server: 'localhost', client: null }]);
    for (const host of ['other.test', '127.0.0.1'])
      await expect(askOverTls(proxy, host)).rejects.toMatchObject({
        code: 'ERR_TLS_CERT_ALTNAME_INVALID',
      });
    expect(await senderThrough(proxy)()).toMatchObject(delivered);
  });

  it('prove that it works, from a minute after an outage until ten minutes of silence', async () => {
    const proxy = proxyAt(`http://127.0.0.1:${(await startProxy()).port}`);
    const at = (minutes: number): boolean => {
      nowMs = minutes * 60_000;
      return proxy.hasBeenWorking;
    };
    for (const start of [0, 100]) {
      expect(at(start)).toBe(false);
      expect(proxy.msWithoutTunnel).toBe(start * 60_000);
      await senderThrough(proxy)();
      expect(proxy.msWithoutTunnel).toBe(0);
      expect([0.9, 1, 10, 10.1].map((more) => at(start + more))).toEqual([
        false,
        true,
        true,
        false,
      ]);
    }
  });
});

const hasTinyproxy = spawnSync('tinyproxy', ['-v']).status === 0;

(hasTinyproxy ? describe : describe.skip)('webhooks through Tinyproxy (needs tinyproxy)', () => {
  /** Starts it, with further lines of configuration. @returns its host and port */
  async function startTinyproxy(...more: string[]): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'millrace-tinyproxy-'));
    cleanUps.push(() => rm(folder, { recursive: true }));
    const [file, port] = [join(folder, 'tinyproxy.conf'), await freePort()];
    const lines = [`Port ${port}`, 'Listen 127.0.0.1', 'Timeout 60', 'MaxClients 20', ...more];
    await writeFile(file, `${lines.join('\n')}\n`);
    const child = spawn('tinyproxy', ['-d', '-c', file], { stdio: 'ignore' });
    cleanUps.push(() => child.kill('SIGKILL') && once(child, 'exit'));
    await untilPasses(async () => {
      const socket = connect(port, '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
    });
    return `127.0.0.1:${port}`;
  }

  it('arrive over http and https, and fail by the fault of the right side', async () => {
    const address = await startTinyproxy('BasicAuth me hunter2');
    const proxy = proxyAt(`http://me:hunter2@${address}`);
    const send = senderThrough(proxy);
    expect(await send()).toMatchObject(delivered);
    expect(await askOverTls(proxy, 'hooks.test')).toEqual({ server: 'hooks.test', client: null });
    expect(await send('http://hooks.test:1/')).toMatchObject(failed('CONNECTION_FAILED'));
    for (const url of [`http://${address}`, `http://me:wrong@${address}`])
      expect(await senderThrough(proxyAt(url))()).toMatchObject(failed('PROXY_FAILED'));
    expect(warnings).toEqual(warnings.map(() => expect.stringContaining('Check the credentials')));
    expect(receiver.requests).toHaveLength(1);
  });

  it('get a token and show their client certificate', async () => {
    const seen: unknown[] = [];
    const tls = { cert: pem.certificate, key: pem.privateKey, ca: pem.strangersCertificate };
    const server = createTlsServer({ ...tls, requestCert: true }, (asked, answer) => {
      seen.push([asked.url, namesOn(asked.socket).client, asked.headers.authorization]);
      answer.end('{"access_token":"granted"}');
    });
    const url = `https://hooks.test:${await listen(server)}`;
    const own = { certificate: pem.strangersCertificate, key: pem.strangersKey };
    const clientCertificate = designClientCertificate({ ...own, ca: pem.certificate });
    const proxy = proxyAt(`http://${await startTinyproxy()}`);
    const opened = jest.spyOn(proxy, 'open');
    const settings = { clientCertificate, ...tokensFrom(`${url}/token`, true) };
    expect(await senderThrough(proxy)(`${url}/hook`, settings)).toMatchObject(delivered);
    expect(seen).toEqual([
      ['/token', 'stranger.test', `Basic ${btoa('id:secret')}`],
      ['/hook', 'stranger.test', 'Bearer granted'],
    ]);
    expect(opened).toHaveBeenCalledTimes(2);
  });

  it('fail by its fault if it forbids the port', async () => {
    const proxy = proxyAt(`http://${await startTinyproxy('ConnectPort 443')}`);
    expect(await senderThrough(proxy)()).toMatchObject(failed('PROXY_FAILED'));
    expect(warnings).toEqual([expect.stringContaining('must allow CONNECT')]);
  });
});
