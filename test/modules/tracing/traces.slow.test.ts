import { context, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { randomBytes } from 'node:crypto';

import { useApplicationTracing } from '../../support/application-tracing.js';
import { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { startInstallation, type Installation } from '../../support/installation.js';
import { Receiver } from '../../support/receiver.js';
import { Collector, type CollectedSpan } from './collector.js';

const ERROR = 2;
const PARENT = '00f067aa0ba902b7';

let collector: Collector;
let endpoint: Receiver;
let installation: Installation;
let millrace: MillraceClient;

beforeAll(async () => {
  collector = new Collector(await Receiver.listen());
  endpoint = await Receiver.listen();
  installation = await startInstallation('together', {
    env: {
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: collector.receiver.url,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
      OTEL_TRACES_SAMPLER: 'parentbased_always_off',
      OTEL_BSP_SCHEDULE_DELAY: '20',
    },
  });
  millrace = new MillraceClient(installation);
});

afterAll(async () => {
  await installation?.stop();
  await Promise.all([collector?.receiver.close(), endpoint?.close()]);
});

beforeEach(() => endpoint.respond(() => ({ status: 204 })));
useApplicationTracing();

/** A sampled trace of an application. */
function newTrace() {
  const traceId = randomBytes(16).toString('hex');
  const active = trace.setSpanContext(ROOT_CONTEXT, { traceId, spanId: PARENT, traceFlags: 1 });
  const within = <Result>(work: () => Result): Result => context.with(active, work);
  return { traceId, traceparent: `00-${traceId}-${PARENT}-01`, within };
}

/** A webhook with a path of its own. @returns a function that waits for its requests */
async function webhookOn(topic: string, settings: object = {}, more = {}) {
  const path = `/${randomBytes(8).toString('hex')}?token=hush`;
  const url = new URL(path, endpoint.url).href;
  await millrace.createWebhook(topic, { url, ...settings }, more);
  return (count = 1) =>
    eventually(
      async () => endpoint.requests.filter((request) => request.path === path),
      ({ length }) => length >= count,
    );
}

describe('with a collector', () => {
  it("each attempt is a span of the publisher's trace, and the receiver's parent", async () => {
    const topic = await millrace.createTopic({ partitions: 1 });
    const retry = { maxAttempts: 2, backoffSeconds: [0] };
    const requests = await webhookOn(topic, { retry, headers: { authorization: 'hush' } });
    let attempts = 0;
    endpoint.respond(() => (attempts++ === 0 ? { status: 500, body: 'hush' } : { status: 204 }));
    const { traceId, within } = newTrace();
    const attributes = { id: 'hush', key: 'hush', subject: 'hush' };
    const { messageId } = await within(() => millrace.publish(topic, 'hush', attributes));

    const ofEvent = { 'messaging.destination.name': topic, 'messaging.message.id': messageId };
    expect(await collector.waitFor(traceId, `publish ${topic}`)).toMatchObject([
      { parentSpanId: PARENT, attributes: { ...ofEvent, 'messaging.operation.type': 'send' } },
    ]);
    const spans = await collector.waitFor(traceId, `deliver ${topic}`, 2);
    expect(spans).toMatchObject([
      { status: { code: ERROR }, attributes: { 'http.response.status_code': 500 } },
      { parentSpanId: PARENT, attributes: { ...ofEvent, 'http.response.status_code': 204 } },
    ]);
    expect((await requests(2)).map(({ headers }) => headers['traceparent'])).toEqual(
      spans.map(({ spanId }) => `00-${traceId}-${spanId}-01`),
    );
    expect(collector.text).not.toContain('hush');
    expect(collector.text).not.toContain(installation.adminKey);
  });

  it('each event of a batch has a span in its own trace', async () => {
    const topic = await millrace.createTopic({ partitions: 1 });
    await webhookOn(topic, { batch: { maxEvents: 2, maxSeconds: 300 } });
    const traces = [newTrace(), newTrace()];
    for (const { within } of traces) await within(() => millrace.publish(topic, 1));
    for (const { traceId } of traces) {
      const [span] = await collector.waitFor(traceId, 'deliver');
      expect(span?.attributes['messaging.batch.message_count']).toBe(2);
    }
  });

  it("workers and readers run in the event's trace, beside receive and settle", async () => {
    const topic = await millrace.createTopic({ partitions: 1 });
    const queue = await millrace.createQueue(topic, { queue: { retry: { backoffSeconds: [0] } } });
    const stream = await millrace.createStream(topic);
    const { traceId, within } = newTrace();
    await within(() => millrace.publish(topic, 'traced'));
    await millrace.publish(topic, 'plain');
    const seen = new Set<string>();
    const stop = new AbortController();
    const note = async (who: string, data: unknown): Promise<void> => {
      await new Promise(setImmediate);
      seen.add(`${who} ${String(data)} ${trace.getActiveSpan()?.spanContext().traceId}`);
      if (seen.size === 4) stop.abort();
    };
    const library = millrace.library();
    const { signal } = stop;
    await Promise.all([
      library.subscribe(stream, ({ event }) => note('reader', event.data), { signal }),
      library.work(
        queue,
        ({ event, attempts }) =>
          attempts === 1 ? Promise.reject(new Error('hush')) : note('worker', event.data),
        { signal, onError: () => {} },
      ),
    ]);
    expect([...seen].sort()).toEqual([
      'reader plain undefined',
      `reader traced ${traceId}`,
      'worker plain undefined',
      `worker traced ${traceId}`,
    ]);
    for (const verb of ['nack', 'ack']) {
      const [span] = await collector.waitFor(traceId, `${verb} ${topic}`);
      expect(span?.attributes).toMatchObject({
        'messaging.operation.type': 'settle',
        'messaging.destination.subscription.name': queue,
      });
    }
    const received = await collector.waitFor(traceId, `receive ${topic}`, 2);
    expect(received.map(({ attributes }) => attributes['millrace.delivery_count'])).toEqual([1, 2]);
    expect(collector.text).not.toContain('hush');
  });

  it('a request between modules belongs to the call that has caused it', async () => {
    const queue = await millrace.createQueue(await millrace.createTopic({ partitions: 1 }));
    const path = `/v1/subscriptions/${queue}/gaps`;
    await millrace.must('GET', path);
    const { traceId, traceparent } = newTrace();
    await millrace.must('GET', path, { headers: { traceparent } });
    const parentOf = ({ parentSpanId }: CollectedSpan) =>
      eventually(
        async () => collector.spansOf(traceId).find(({ spanId }) => spanId === parentSpanId),
        (parent) => parent !== undefined,
      );
    const [handled] = await collector.waitFor(traceId, 'process queues.');
    const sent = await parentOf(handled!);
    expect(sent?.name).toBe(handled!.name.replace('process', 'send'));
    expect(await parentOf(sent!)).toMatchObject({
      name: 'GET /v1/subscriptions/:id/gaps',
      parentSpanId: PARENT,
    });
  });

  it('a tenant forces no span, and its webhook has trace headers only if it says so', async () => {
    const topic = await millrace.createTopic({ partitions: 1 });
    const tenant = 'acme';
    const payload = 'cloudevents-binary';
    const [byDefault, asking, operators, declining] = await Promise.all([
      webhookOn(topic, { payload }, { tenant }),
      webhookOn(topic, { payload, traceHeaders: true }, { tenant }),
      webhookOn(topic),
      webhookOn(topic, { traceHeaders: false }),
    ]);
    const asTenant = millrace.as(
      await millrace.createKey({ scopes: ['publish', 'manage'], tenant }),
    );
    const forced = newTrace();
    const headers = { traceparent: forced.traceparent };
    await forced.within(() => asTenant.publish(topic, 1));
    await asTenant.must('GET', '/v1/subscriptions', { headers });
    await millrace.call('GET', '/v1/subscriptions', { headers, key: null });

    const traceHeadersOf = async (requests: typeof asking) =>
      Object.entries((await requests())[0]!.headers).filter(([name]) => name.includes('trace'));
    expect(await traceHeadersOf(byDefault)).toEqual([]);
    expect(await traceHeadersOf(declining)).toEqual([]);
    expect(await traceHeadersOf(asking)).toContainEqual(['ce-traceparent', forced.traceparent]);
    expect(await traceHeadersOf(operators)).toContainEqual(['traceparent', forced.traceparent]);
    // The operator's event for this tenant comes later, and has all its spans.
    const trusted = newTrace();
    await trusted.within(() => millrace.publish(topic, 2, { tenant }));
    await collector.waitFor(trusted.traceId, 'deliver', 4);
    expect(collector.spansOf(forced.traceId)).toEqual([]);
    expect((await byDefault(2))[1]?.headers).not.toHaveProperty('traceparent');
  });

  it('that refuses spans, events still flow and a metric counts the spans', async () => {
    const topic = await millrace.createTopic({ partitions: 1 });
    const requests = await webhookOn(topic);
    collector.receiver.respond(() => ({ status: 401 }));
    try {
      await newTrace().within(() => millrace.publish(topic, 1));
      expect(await requests()).toHaveLength(1);
      await eventually(
        () => millrace.must<{ text: string }>('GET', '/metrics'),
        ({ text }) => /^millrace_trace_spans_total\{outcome="failed"\} [1-9]/m.test(text),
      );
    } finally {
      collector.accept();
    }
  });
});
