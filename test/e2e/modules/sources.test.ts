import { sign } from '@octokit/webhooks-methods';
import { randomUUID } from 'node:crypto';
import pLimit from 'p-limit';

import type { Host } from '../../../packages/cli/src/host.js';
import { githubEvents } from '../../console/support/events.js';
import { uniqueName } from '../../support/client.js';
import { startCommand } from '../../support/command-line.js';
import { eventually } from '../../support/eventually.js';
import { Receiver, verifySignature } from '../../support/receiver.js';
import { useMillrace } from '../../support/use-millrace.js';
import { webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const SECRET = "It's a Secret to Everybody";
const LISTEN_SECRET = `whsec_${Buffer.alloc(24, 7).toString('base64')}`;

interface Delivery {
  readonly id: string;
  readonly type: string;
  readonly body: string;
}

/** The bodies have line breaks and indents, which would not survive parsing and writing. */
const deliveryOf = ({ type, data }: { type: string; data: object }): Delivery => ({
  id: randomUUID(),
  type,
  body: JSON.stringify(data, null, 2),
});

/** Sends as GitHub does, and again while a busy machine makes the source answer 503. */
async function deliver(source: string, { id, type, body }: Delivery): Promise<void> {
  const headers = {
    'content-type': 'application/json',
    'x-github-delivery': id,
    'x-github-event': type.split('.')[0]!,
    'x-hub-signature-256': await sign(SECRET, body),
  };
  const { status } = await eventually(
    () => millrace().call('POST', `/in/${source}`, { key: null, headers, body }),
    (answer) => answer.status !== 503,
  );
  expect(status).toBe(200);
}

/** Runs `millrace listen` over a whole topic. @returns the bodies that it has sent */
async function listenTo(topic: string): Promise<readonly string[]> {
  const { installation } = millrace();
  const routed: Host['fetch'] = (url, init) => {
    const { pathname, search } = new URL(url);
    return fetch(installation.url(init.method ?? 'GET', pathname + search), init);
  };
  const env = { MILLRACE_API_KEY: installation.adminKey, MILLRACE_WEBHOOK_SECRET: LISTEN_SECRET };
  const laptop = await Receiver.listen();
  try {
    const line = `listen ${topic} --to latest --forward ${laptop.url}`;
    expect(await startCommand(line, { env, fetch: routed }).ended).toMatchObject({ code: 0 });
    for (const request of laptop.requests) verifySignature(request, LISTEN_SECRET);
    return laptop.requests.map(({ body }) => body.toString());
  } finally {
    await laptop.close();
  }
}

describe('a source', () => {
  const subscribe = webhooksOf(millrace);

  it("brings GitHub's payloads to a webhook and to a laptop, once and byte for byte", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const source = uniqueName('github');
    const json = { topic, provider: 'github', secrets: [SECRET] };
    await millrace().must('PUT', `/v1/sources/${source}`, { json });
    const { receiver } = await subscribe(topic, { payload: 'cloudevents-binary' });
    receiver.respond(() => ({ status: 200 }));

    const real = githubEvents().map(deliveryOf);
    expect(real).toHaveLength(329);
    // Some repeats come beside the first request, and some long after it.
    const sent = [
      ...real.flatMap((each, index) => (index % 5 === 0 ? [each, each] : [each])),
      ...real.slice(0, 50),
    ];
    await pLimit(16).map(sent, (each) => deliver(source, each));

    const forwarded = await listenTo(topic);
    expect(forwarded.length).toBe(real.length);
    const payloads = forwarded.map((body) => body.replace(/^.*?"data":/, '').slice(0, -1));
    expect(payloads.toSorted()).toEqual(real.map(({ body }) => body).toSorted());

    const arrived = await eventually(
      () => new Map(receiver.requests.map((request) => [request.headers['ce-id'], request])),
      ({ size }) => size >= real.length,
    );
    for (const { id, type, body } of real) {
      const request = arrived.get(id);
      expect([request?.headers['ce-type'], request?.body.toString()]).toEqual([type, body]);
      expect(Object.keys(request!.headers).join()).not.toMatch(/hub-?signature/);
    }
    await millrace().must('DELETE', `/v1/sources/${source}`);
  });
});
