import { startMillrace, type TestMillrace } from 'millrace/testing';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Browser } from 'playwright-core';

import { launchChromium } from '../console/support/chromium.mjs';
import { eventually } from '../support/eventually.js';

const LIVE = join(import.meta.dirname, '../../examples/browser/live.js');
const CLIENT = join(import.meta.dirname, '../../packages/client/dist');
const READERS = ['/page?1', '/page?2', '/client-page'];
/** Reports its messages to the server. */
const PAGE = `<script type="module">
  import { watchStream } from './live.js';
  const send = (path, body) => fetch(path, { method: 'POST', body });
  const getUrl = async () => (await send('/stream-url')).text();
  watchStream({ getUrl, onEvent: ({ event }) => send('/shown' + location.search, event.id) });
</script>`;

/** The same with the client's files, as they are built. */
const clientPage = (url: string, stream: string) => `<script type="module">
  import { Millrace } from './client/index.js';
  const send = (path, body) => fetch(path, { method: 'POST', body });
  const token = async () => new URL(await (await send('/stream-url')).text()).searchParams.get('access_token');
  for await (const { event } of new Millrace({ url: '${url}' }).watch('${stream}', { token, from: 'earliest' }))
    await send('/shown?3', event.id);
</script>`;

/** Shows the newest state of one job. */
const jobPage = (url: string) => `<body><script type="module">
  import { Millrace } from './client/index.js';
  const token = async () => (await fetch('/job-token')).text();
  for await (const { version, reason, resultKept, ...job } of new Millrace({ url: '${url}' }).queue('pdf').follow('pdf-7', { token }))
    document.body.textContent = JSON.stringify(job);
</script>`;

describe('pages in Chromium', () => {
  let millrace: TestMillrace;
  let browser: Browser;
  let origin: string;
  let tokens = 0;
  let jobTokens = 0;
  const shown: Record<string, string[]> = { '/shown?1': [], '/shown?2': [], '/shown?3': [] };

  const answer = async (request: IncomingMessage): Promise<readonly [string, string | Buffer]> => {
    const { url = '' } = request;
    if (url === '/live.js') return ['text/javascript', await readFile(LIVE)];
    if (url.startsWith('/client/'))
      return ['text/javascript', await readFile(join(CLIENT, basename(url)))];
    if (url === '/client-page') return ['text/html', clientPage(millrace.url, 'live')];
    if (url === '/job-page') return ['text/html', jobPage(millrace.url)];
    if (url === '/job-token') {
      jobTokens += 1;
      return [
        'text/plain',
        await millrace.client.queue('pdf').token('pdf-7', { expiresInSeconds: 5 }),
      ];
    }
    if (request.method === 'GET') return ['text/html', PAGE];
    shown[url]?.push(await text(request));
    if (url !== '/stream-url') return ['text/plain', ''];
    tokens += 1;
    const options = { params: { id: 'live' }, body: { expiresInSeconds: 2 } };
    const { token } = await millrace.client.request('POST', '/v1/streams/{id}/tokens', options);
    const address = `${millrace.url}/v1/streams/live/events`;
    return ['text/plain', `${address}?access_token=${token}&from=earliest`];
  };
  const pages = createServer((request, response) => {
    answer(request).then(
      ([type, body]) => response.writeHead(200, { 'content-type': type }).end(body),
      () => response.writeHead(500).end(),
    );
  });

  beforeAll(async () => {
    await once(pages.listen(0, '127.0.0.1'), 'listening');
    origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`;
    millrace = await startMillrace({
      definitions: {
        topics: { orders: {} },
        subscriptions: { live: { topic: 'orders', kind: 'stream' } },
      },
      env: { MILLRACE_HTTP_ALLOW_ORIGINS: origin },
    });
    browser = await launchChromium();
    for (const path of READERS)
      await (await browser.newPage()).goto(origin + path, { waitUntil: 'commit' });
  });

  afterAll(async () => {
    await browser.close();
    pages.closeAllConnections();
    pages.close();
    await millrace.stop();
  });

  it('each show every event, from one token to the next', async () => {
    const published: string[] = [];
    await eventually(
      async () =>
        published.push(
          (await millrace.client.publish('orders', { type: 'order.placed', data: {} })).id,
        ),
      () => tokens >= 9,
    );
    await eventually(
      () => Object.values(shown).map(({ length }) => length),
      (counts) => counts.every((count) => count >= published.length),
    );
    for (const ids of Object.values(shown)) expect(ids.toSorted()).toEqual(published.toSorted());
  });

  it('follow one job from its wait to its result, from one token to the next', async () => {
    const { client } = millrace;
    await client.queue('pdf', { topic: 'pdfs', resultSeconds: 60 }).ensure();
    await client.publish('pdfs', { id: 'pdf-7', data: {} });
    const page = await browser.newPage();
    const shows = (job: object) =>
      eventually(
        () => page.textContent('body'),
        (body) => body === JSON.stringify(job),
      );
    await page.goto(`${origin}/job-page`, { waitUntil: 'commit' });
    await shows({ state: 'waiting' });
    await eventually(() => jobTokens > 1, Boolean);
    const stop = new AbortController();
    const working = client.work(
      'pdf',
      async (_, { progress }) => {
        void progress(50);
        await shows({ state: 'running', progress: 50 });
        return 'may.pdf';
      },
      { signal: stop.signal },
    );
    await shows({ state: 'completed', progress: 50, result: 'may.pdf' }).finally(() =>
      stop.abort(),
    );
    await working;
  });
});
