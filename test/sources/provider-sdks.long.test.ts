/** The providers' own SDKs and Millrace must accept and refuse the same requests. */
import { execFileSync } from 'node:child_process';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Handshake, InboundRequest } from '#modules/sources/domain/reception.js';
import { receive, summaryOf } from '#modules/sources/domain/testing/requests.js';
import {
  PUBLIC_URL,
  sampleOf,
  settingsOf,
  type Sampled,
} from '#modules/sources/domain/testing/samples.js';
import { providerSdks } from '../kafka/cached-tools.mjs';

/** The first run downloads. */
const INSTALL_MS = 600_000;
let program: string;

beforeAll(async () => {
  program = join(await providerSdks(), 'ask-sdk.mjs');
  await copyFile(join(import.meta.dirname, 'ask-sdk.mjs'), program);
}, INSTALL_MS);

function askSdk(provider: Sampled, ...requests: InboundRequest[]): unknown[] {
  const [secret] = settingsOf(provider).secrets;
  const input = requests.map(({ headers, body }) => ({
    headers,
    body: body.toString(),
    secret,
    url: PUBLIC_URL,
  }));
  return JSON.parse(
    String(execFileSync(process.execPath, [program, provider, JSON.stringify(input)])),
  ) as unknown[];
}

it.each<Sampled>([
  'meta',
  'zoom',
  'linear',
  'square',
  'razorpay',
  'hubspot',
  'sendgrid',
  'discord',
  'line',
])('the SDK of %s agrees on a real and a changed request', (provider) => {
  const now = Date.now();
  const real = sampleOf(provider, { event: 'paid', note: 'grüß 🐑', webhookTimestamp: now }, now);
  const changed = { ...real, body: Buffer.from(real.body.toString().replace('paid', 'lost')) };
  expect(askSdk(provider, real, changed).map(Boolean)).toEqual([true, false]);
  const outcomes = [real, changed].map((each) =>
    summaryOf(receive(settingsOf(provider), each, now)),
  );
  expect(outcomes).toEqual(['event', 'signature-mismatch']);
});

it("Zoom's SDK gives the same answer to a challenge", () => {
  const request = sampleOf('zoom', {
    event: 'endpoint.url_validation',
    payload: { plainToken: 'a_B-1' },
  });
  const { response } = receive(settingsOf('zoom'), request) as Handshake;
  expect(askSdk('zoom', request)).toEqual([JSON.parse(response.body)]);
});
