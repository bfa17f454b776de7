import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';

import { tracingConfig } from '#lib/config/tracing.config.js';
import { OtelTracer } from './otel-tracer.js';
import { SpanExport } from './span-export.js';

let server: Server;
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

/** A collector that responds with `answer.status`, once `answer.held` has resolved. */
async function setUp(env: Record<string, string> = {}) {
  const answer = { status: 200, held: Promise.resolve() };
  const requests: { url?: string; headers: IncomingHttpHeaders; body: Buffer }[] = [];
  server = createServer((request, response) => {
    buffer(request)
      .then(async (body) => {
        requests.push({ url: request.url, headers: request.headers, body });
        await answer.held;
        return response.writeHead(answer.status).end();
      })
      .catch((error: Error) => response.destroy(error));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = tracingConfig({ OTEL_EXPORTER_OTLP_ENDPOINT: `${origin}/hush`, ...env }).export!;
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line.replace(origin, 'ORIGIN'));
  const spans = new SpanExport(settings, { log: write, warn: write });
  const tracer = new OtelTracer(settings.sampler, { spanProcessors: [spans] });
  const span = { name: 'a span', kind: 'client', parent: {}, attributes: {} } as const;
  const record = (count: number): void => {
    for (let made = 0; made < count; made += 1) tracer.start({ ...span, tenant: undefined })?.end();
  };
  /** Records spans, and waits until each has its result. */
  const send = async (count: number): Promise<void> => {
    const total = () => Object.values(spans.counts).reduce((sum, each) => sum + each);
    const wanted = total() + count;
    record(count);
    await spans.forceFlush();
    while (total() < wanted) await pause(5);
  };
  return { answer, requests, lines, spans, record, send };
}

describe('the export of spans', () => {
  it('sends the last ones at shutdown, in protobuf and as the variables say', async () => {
    const { requests, spans, record } = await setUp({
      OTEL_EXPORTER_OTLP_HEADERS: 'api-key=7',
      OTEL_EXPORTER_OTLP_COMPRESSION: 'gzip',
    });
    record(1);
    await spans.shutdown();
    // The shutdown waits only a moment, and a busy machine may need longer.
    while (spans.counts.exported === 0) await pause(5);
    expect(requests).toMatchObject([
      {
        url: '/hush/v1/traces',
        headers: { 'api-key': '7', 'content-type': 'application/x-protobuf' },
      },
    ]);
    expect(gunzipSync(requests[0]!.body).includes('a span')).toBe(true);
  });

  it('says once that the collector fails, and once that it is back', async () => {
    const { answer, lines, spans, send } = await setUp({ OTEL_BSP_MAX_QUEUE_SIZE: '10' });
    for (const status of [401, 401, 200, 401, 200]) {
      answer.status = status;
      await send(status === 200 ? 5 : 15);
    }
    expect(lines).toEqual([
      'The collector at ORIGIN takes no spans (HTTP status 401), so Millrace drops them until it does; events are not affected.',
      'The collector at ORIGIN takes spans again.',
    ]);
    expect(spans.counts).toEqual({ exported: 10, failed: 30, dropped: 15 });
  });

  it('names the reason if nobody listens', async () => {
    const { lines, send } = await setUp({ OTEL_EXPORTER_OTLP_TIMEOUT: '700' });
    await once(server.close(), 'close');
    await send(1);
    expect(lines).toEqual([expect.stringContaining('takes no spans (')]);
  });

  it('says once that a working collector is too slow', async () => {
    const { lines, send } = await setUp({ OTEL_BSP_MAX_QUEUE_SIZE: '10' });
    await send(15);
    await send(15);
    expect(lines).toEqual([expect.stringContaining('Spans come faster than the collector')]);
  });

  it('holds a bounded number for a hanging collector, and ends without it', async () => {
    const { answer, spans, record } = await setUp({
      OTEL_EXPORTER_OTLP_TIMEOUT: '3600000',
      OTEL_BSP_EXPORT_TIMEOUT: '3600000',
    });
    let release = (): void => {};
    answer.held = new Promise((resolve) => (release = resolve));
    record(5_000);
    await spans.shutdown();
    expect(spans.counts).toEqual({ exported: 0, failed: 0, dropped: 5_000 - 2_048 });
    release();
    while (spans.counts.exported < 2_048) await pause(5);
  });
});
