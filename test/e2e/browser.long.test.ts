import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Browser } from 'playwright-core';

import { launchChromium } from '../console/support/chromium.mjs';
import { MillraceClient } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type Installation } from '../support/installation.js';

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

describe('pages in Chromium', () => {
  let installation: Installation;
  let millrace: MillraceClient;
  let browser: Browser;
  let stream: string;
  let tokens = 0;
  const shown: Record<string, string[]> = { '/shown?1': [], '/shown?2': [], '/shown?3': [] };

  const answer = async (request: IncomingMessage): Promise<readonly [string, string | Buffer]> => {
    const { url = '' } = request;
    if (url === '/live.js') return ['text/javascript', await readFile(LIVE)];
    if (url.startsWith('/client/'))
      return ['text/javascript', await readFile(join(CLIENT, basename(url)))];
    if (url === '/client-page')
      return ['text/html', clientPage(installation.url('GET', '/'), stream)];
    if (request.method === 'GET') return ['text/html', PAGE];
    shown[url]?.push(await text(request));
    if (url !== '/stream-url') return ['text/plain', ''];
    tokens += 1;
    const path = `/v1/streams/${stream}`;
    const json = { expiresInSeconds: 2 };
    const { token } = await millrace.must<{ token: string }>('POST', `${path}/tokens`, { json });
    const address = installation.url('GET', `${path}/events`);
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
    const origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`;
    installation = await startInstallation('together', { allowOrigins: origin });
    millrace = new MillraceClient(installation);
    stream = await millrace.createStream(await millrace.createTopic());
    browser = await launchChromium();
    for (const path of READERS)
      await (await browser.newPage()).goto(origin + path, { waitUntil: 'commit' });
  });

  afterAll(async () => {
    await browser.close();
    pages.closeAllConnections();
    pages.close();
    await installation.stop();
  });

  it('each show every event, from one token to the next', async () => {
    const { topic } = await millrace.must<{ topic: string }>('GET', `/v1/subscriptions/${stream}`);
    const published: string[] = [];
    await eventually(
      async () => published.push((await millrace.publish(topic, {})).id),
      () => tokens >= 9,
    );
    await eventually(
      () => Object.values(shown).map(({ length }) => length),
      (counts) => counts.every((count) => count >= published.length),
    );
    for (const ids of Object.values(shown)) expect(ids.toSorted()).toEqual(published.toSorted());
  });
});
