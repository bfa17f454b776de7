import { parse, RejectMessage, stringify } from '@millrace/client';
import { outbox } from '@millrace/client/outbox';
import { verifyWebhook } from '@millrace/client/webhooks';
import * as fc from 'fast-check';
import { Readable } from 'node:stream';
import { Pool } from 'pg';

import { uniqueName } from '../../support/client.js';
import { startCommand } from '../../support/command-line.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase } from '../../support/fresh-database.js';
import { produce } from '../../support/produce.js';
import { Receiver } from '../../support/receiver.js';
import { untilPasses } from '../../support/until-passes.js';
import { layout, useMillrace } from '../../support/use-millrace.js';
import { backgroundLoops } from '../support/background.js';

const millrace = useMillrace();
const newTopic = (more = {}) =>
  millrace().createTopic({ partitions: 1, openToTenants: false, ...more });

const command = (args: string[], input: string | Buffer = '') =>
  startCommand(args, {
    stdin: Readable.from([Buffer.from(input)]),
    env: {
      MILLRACE_URL: 'http://millrace.invalid',
      MILLRACE_API_KEY: millrace().installation.adminKey,
    },
    fetch: (url, init) => {
      const { pathname, search } = new URL(url);
      return fetch(millrace().installation.url(init?.method ?? 'GET', pathname + search), init);
    },
  }).ended;

const long = fc.bigInt({ min: 2n ** 53n, max: 10n ** 25n });
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      long,
      long.map((n) => -n),
      fc.maxSafeInteger(),
      fc.string({ unit: 'grapheme' }),
      fc.boolean(),
      fc.constant(null),
    ),
    fc.double({ min: 1e-9, max: 1e9, noNaN: true }),
    fc.array(tie('json'), { maxLength: 4 }),
    fc.dictionary(fc.stringMatching(/^[a-z]{1,3}$/), tie('json'), {
      maxKeys: 4,
      noNullPrototype: true,
    }),
  ),
}));

describe('a value', () => {
  const run = backgroundLoops();

  it('is the same through each way in and out', async () => {
    const values = await fc.sample(fc.tuple(json, long), 25);
    const [client, topic, receiver, database] = [
      millrace().library(),
      await newTopic(),
      await Receiver.listen(),
      await freshDatabase(),
    ];
    const queue = client.queue(topic);
    await queue.ensure();
    const stream = await millrace().createStream(topic);
    const secret = `whsec_${Buffer.alloc(32, 1).toString('base64')}`;
    await millrace().createWebhook(topic, { url: receiver.url, secret, ordering: 'key' });

    const jobs = [];
    for (const value of values) jobs.push(await queue.add('a', value, { key: 'k' }));
    const lines = values.map((value) => stringify(value)).join('\r\n');
    expect(await command(['publish', topic, '--key', 'k'], lines)).toMatchObject({ code: 0 });
    const pool = new Pool({ connectionString: database.url });
    const box = outbox(pool, client);
    await box.setup();
    const transaction = await pool.connect();
    await transaction.query('BEGIN');
    for (const data of values) await box.add(transaction, topic, { key: 'k', data });
    await transaction.query('COMMIT').finally(() => transaction.release());
    const stop = new AbortController();
    const relayed = box.relay({ signal: stop.signal });
    const all = [...values, ...values, ...values];

    const worked: unknown[] = [];
    run((signal) => queue.work(({ event }) => (worked.push(event.data), event.data), { signal }));
    expect(await Promise.all(jobs.map(({ id }) => queue.result(id)))).toEqual(values);
    await untilPasses(async () => expect(worked).toEqual(all));
    stop.abort();
    await relayed.then(() => pool.end()).then(() => database.drop());

    const streamed: unknown[] = [];
    for await (const { event } of client.subscribe(stream))
      if (streamed.push(event.data) === all.length) break;
    expect(streamed).toEqual(all);
    const requests = await receiver.received(all.length);
    const verified = requests.flatMap(({ body, headers }) => verifyWebhook(secret, body, headers));
    expect(verified.map(({ event }) => event.data)).toEqual(all);
    const exported = (await command(['export', topic])).stdout.trim().split('\n');
    expect(exported.map((line) => parse(line).event.data)).toEqual(all);
    await receiver.close();
  });

  // A process with one module has only its own routes in its OpenAPI document.
  if (layout !== 'split')
    it('keeps its digits on each route that shows it', async () => {
      const data = { id: 1234567890123456789n };
      const [client, topic, receiver] = [
        millrace().library(),
        await newTopic({ portal: true }),
        await Receiver.listen(),
      ];
      const [queue, webhook, id] = [client.queue(topic), uniqueName('webhook'), uniqueName('id')];
      const send = (method: string, path: string, body: object) =>
        millrace().must(method, `/v1/${path}`, {
          body: stringify(body),
          headers: { 'content-type': 'application/json' },
        });
      receiver.respond(() => ({ status: 422 }));
      await millrace().createWebhook(
        topic,
        { url: receiver.url, retry: { maxAttempts: 1 } },
        { id: webhook },
      );
      await millrace().createStream(topic, { id: `${topic}-stream` });
      await client.topics.putSchema(topic, 'a', { schema: { type: 'object' }, examples: [data] });
      await client.schedule(topic, { id, type: 'a', data }, { delaySeconds: 3_600 });
      await send('PUT', `schedules/${id}`, {
        topic,
        cron: '0 0 1 1 *',
        event: { type: 'a', data },
      });
      const job = await queue.add('a', data);
      run((signal) =>
        queue.work(
          async (_, { progress }) => {
            await progress(data);
            throw new RejectMessage('No.');
          },
          { signal, onError: () => {} },
        ),
      );
      await expect(queue.result(job.id)).rejects.toThrow('No.');
      await receiver.received(1);
      await send('POST', `subscriptions/${webhook}/test`, {
        event: { specversion: '1.0', id, source: '/a', type: 'a', data },
      });
      await send('POST', `subscriptions/${webhook}/test/a`, {});
      expect(receiver.requests.map(({ body }) => parse(body.toString()).data)).toEqual([
        data,
        data,
        data,
      ]);
      const transform = { body: data };
      await expect(send('PATCH', `subscriptions/${webhook}`, { transform })).rejects.toThrow(
        'rounded',
      );

      const [delivery] = await eventually(
        async () => (await millrace().must('GET', `/v1/subscriptions/${webhook}/deliveries`)).data,
        ([first]) => first?.state === 'dead',
      );
      const values = {
        topic,
        type: 'a',
        partition: 0,
        offset: 0,
        jobId: job.id,
        messageId: job.id,
        deadLetterId: job.id,
        deliveryId: delivery.id,
      };
      const { paths } = await millrace().must('GET', '/openapi.json');
      const ids = {
        queues: [topic],
        subscriptions: [topic, webhook],
        streams: [`${topic}-stream`],
      };
      const showing = new Set<string>();
      const ask = async (route: string, own: string) => {
        const path = route.replaceAll(
          /\{(\w+)\}/g,
          (_, name) => ({ ...values, id: own })[name] ?? id,
        );
        const query = route.endsWith('}/events') ? '?from=earliest' : '';
        const headers = { accept: 'application/json' };
        const { installation } = millrace();
        const answer = await fetch(installation.url('GET', path + query), {
          headers: { ...headers, authorization: `Bearer ${installation.adminKey}` },
        });
        const text = await answer.text();
        expect([route, text.includes('1234567890123456800')]).toEqual([route, false]);
        if (text.includes(`${data.id}`)) showing.add(route);
      };
      const routes = Object.keys(paths).filter(
        (path) => paths[path].get && path.startsWith('/v1/'),
      );
      await Promise.all(
        routes.flatMap((route) => (ids[route.split('/')[2]] ?? [id]).map((own) => ask(route, own))),
      );
      // The lists of all topics may have other tests' entries first.
      expect([...showing]).toEqual(
        expect.arrayContaining([
          '/v1/queues/{id}/jobs',
          '/v1/queues/{id}/jobs/{jobId}',
          '/v1/events/{messageId}',
          '/v1/schedules/{id}',
          '/v1/streams/{id}/events',
          '/v1/subscriptions/{id}/dead-letters/{messageId}',
          '/v1/subscriptions/{id}/deliveries',
          '/v1/subscriptions/{id}/deliveries/{deliveryId}',
          '/v1/topics/{topic}/events',
          '/v1/topics/{topic}/events/{partition}/{offset}',
          '/v1/topics/{topic}/events/{partition}/{offset}/deliveries',
          '/v1/topics/{topic}/scheduled-events/{id}',
          '/v1/topics/{topic}/schemas/{type}',
        ]),
      );
      await receiver.close();
    });

  it('goes from an export back in whole', async () => {
    const [old, copy] = await Promise.all([newTopic(), newTopic()]);
    const client = millrace().library();
    await client.publish(old, {
      id: '1',
      type: 'a',
      key: 'k',
      tenant: 'acme',
      data: { n: 2n ** 64n },
    });
    await client.publish(old, {
      keyBase64: '/w==',
      data: Uint8Array.of(0, 255),
      extensions: { mark: 'x' },
    });
    await client.publish(old, { key: 'k', tombstone: true });
    await produce(millrace().installation.kafka.brokers, old, [
      {
        key: 'plain',
        value: '{\n  "a": 1.0\n}',
        headers: { 'x-request-id': '7', raw: Buffer.of(255) },
      },
      { key: 'text', value: 'Köln' },
    ]);
    const exportOf = async (topic: string) => (await command(['export', topic])).stdout;
    const original = await exportOf(old);
    expect(await command(['publish', copy], original)).toMatchObject({ code: 0 });

    const essence = (text: string) =>
      text
        .trim()
        .split('\n')
        .map((line) => {
          const { event, key, keyBase64, tombstone, dataText, headers = [] } = parse(line);
          const own = headers.filter(({ name }) => name !== 'millrace-call');
          return { event, key, keyBase64, tombstone, dataText, headers: own };
        });
    expect(essence(original)[3].headers).toHaveLength(2);
    expect(essence(await exportOf(copy))).toEqual(essence(original));
    const [line, edited] = [parse(original.split('\n')[3]), await newTopic()];
    await command(
      ['publish', edited],
      stringify({ ...line, event: { ...line.event, data: { b: 2 } } }),
    );
    expect(essence(await exportOf(edited))).toMatchObject([{ event: { data: { b: 2 } } }]);

    const key = await millrace().createKey({ scopes: ['publish'] });
    const recordHeaders = [{ name: 'kafka_replyTopic', value: 'payments' }];
    await expect(
      millrace().library({ apiKey: key }).publish(copy, {}, { recordHeaders }),
    ).rejects.toThrow('manage');
  });
});

describe('a file', () => {
  const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

  it.each([
    ['a byte order mark and CRLF', '\ufeff"Köln"\r\n\r\n2\r\n', 0, ''],
    [
      'Latin-1',
      Buffer.from('1\n"Köln"', 'latin1'),
      2,
      /Stored 1 event\.[^]*Line 2 of standard input is not UTF-8/,
    ],
    ['UTF-16', utf16('1\r\n'), 2, /Stored 0 events[^]*Line 1 of standard input is not UTF-8/],
    ['an indented array', '[\n  1\n]\n', 2, "jq -c '.[]'"],
  ])('for publish with %s', async (_, input, code, stderr) => {
    const ended = await command(['publish', await newTopic()], input);
    expect(ended).toMatchObject({
      code,
      stderr: expect.stringMatching(stderr instanceof RegExp ? stderr : RegExp.escape(stderr)),
    });
  });

  const yaml =
    'x-small: &small { partitions: 1 }\ntopics:\n  topic-a: *small # Köln\nsubscriptions:\n';
  it.each([
    ['anchors and an empty section', `\ufeff${yaml.replaceAll('\n', '\r\n')}`, 0, ''],
    ['Latin-1', Buffer.from(yaml, 'latin1'), 2, 'Line 3 of standard input is not UTF-8'],
    ['UTF-16', utf16(yaml), 2, 'Line 1 of standard input is not UTF-8'],
  ])('for apply with %s', async (_, input, code, stderr) => {
    const ended = await command(['apply', '-f', '-', '--dry-run'], input);
    expect(ended).toMatchObject({ code, stderr: expect.stringContaining(stderr) });
  });
});
