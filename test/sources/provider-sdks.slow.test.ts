/** The providers' own SDKs and Millrace must accept and refuse the same requests. */
import { execFileSync } from 'node:child_process';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { SourceSettings } from '#modules/sources/domain/providers.js';
import type { Handshake, InboundRequest } from '#modules/sources/domain/reception.js';
import { receive, summaryOf } from '#modules/sources/domain/testing/requests.js';
import {
  PUBLIC_URL,
  sampleOf,
  settingsOf,
  type Sampled,
} from '#modules/sources/domain/testing/samples.js';
import * as signed from '#modules/sources/domain/testing/signed-requests.js';
import { providerSdks } from '../kafka/cached-tools.mjs';

/** The first run downloads. */
const INSTALL_MS = 600_000;
let program: string;

beforeAll(async () => {
  program = join(await providerSdks(), 'ask-sdk.mjs');
  await copyFile(join(import.meta.dirname, 'ask-sdk.mjs'), program);
}, INSTALL_MS);

function askSdk({ provider, secrets }: SourceSettings, ...requests: InboundRequest[]): unknown[] {
  const [secret] = secrets;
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
  expect(askSdk(settingsOf(provider), real, changed).map(Boolean)).toEqual([true, false]);
  const outcomes = [real, changed].map((each) =>
    summaryOf(receive(settingsOf(provider), each, now)),
  );
  expect(outcomes).toEqual(['event', 'signature-mismatch']);
});

it.each([
  ['shopify', 'x-shopify', 'webhook-1'],
  ['shopify', 'shopify', 'webhook-1'],
  ['slack', 'x-slack', true],
  ['paddle', 'paddle', true],
  ['standard', 'svix', true],
] as const)('the SDK of %s verifies the headers %s-… of the specs', (provider, family, verdict) => {
  // Paddle's SDK refuses a request after five seconds. All of them accept a time slightly ahead.
  const time = Math.floor(Date.now() / 1_000) + 240;
  const real = signed.from[provider]('{"event":"paid","note":"grüß 🐑"}', time, family);
  const changed = { ...real, body: Buffer.from('{"event":"lost"}') };
  expect(askSdk(signed.settingsOf(provider), real, changed)).toEqual([verdict, false]);
});

it("Zoom's SDK gives the same answer to a challenge", () => {
  const request = sampleOf('zoom', {
    event: 'endpoint.url_validation',
    payload: { plainToken: 'a_B-1' },
  });
  const { response } = receive(settingsOf('zoom'), request) as Handshake;
  expect(askSdk(settingsOf('zoom'), request)).toEqual([JSON.parse(response.body)]);
});
