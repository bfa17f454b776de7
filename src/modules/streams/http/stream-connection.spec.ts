import type { ServerResponse } from 'node:http';
import { PassThrough, Writable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';

import { JsonWriter } from '#lib/json/json-writer.js';
import type {
  ControlItem,
  EndReason,
  FoundEvent,
  ItemSink,
  Pulled,
} from '../reading/reader-items.js';
import type { Reader } from '../reading/reader.js';
import { defaultStreamLimits } from '../reading/stream-limits.js';
import { serveStream } from './stream-connection.js';
import { ndjson, negotiate, serverSentEvents } from './stream-format.js';

/** A connection whose client accepts nothing until it is read. */
class Connection extends PassThrough {
  constructor() {
    super({ highWaterMark: 64 });
  }
  writeHead(): this {
    return this;
  }
  flushHeaders(): void {
    this.emit('headers');
  }
  get response(): ServerResponse {
    return this as unknown as ServerResponse;
  }
}

const budget = { maxEvents: 1, maxBytes: 1 };
const gap = { name: 'gap', body: { reason: 'expired' }, cursor: 'c1' } as const;

/** A reader that always has items, and counts its pulls. */
function busyReader() {
  const state = { pulls: 0 };
  const reader = {
    pull: async (sink: ItemSink): Promise<Pulled> => {
      state.pulls += 1;
      sink.control(gap);
      return { count: 1, left: budget, cursor: 'c1' };
    },
  } as unknown as Reader;
  return { state, reader };
}

const event: FoundEvent = {
  event: { specversion: '1.0', id: '1', source: '/s', type: 't', extensions: {} },
  position: { topic: 't', partition: 0, offset: 0 },
};

type Item = FoundEvent | ControlItem;

/** What a client gets as Server-Sent Events, pull by pull, without waiting. */
async function written(...pulls: readonly (readonly Item[] | EndReason)[]): Promise<string> {
  const left = pulls.values();
  const pull = async (sink: ItemSink): Promise<Pulled> => {
    const next = left.next().value!;
    if (typeof next === 'string') return { count: 0, ended: next, left: budget, cursor: 'c1' };
    for (const item of next)
      if ('event' in item) sink.event(item.event, item.position, Buffer.from('c1'));
      else sink.control(item);
    return { count: next.length, left: budget, cursor: 'c1' };
  };
  const connection = new Connection();
  const text = textOf(connection);
  const reader = { pull } as unknown as Reader;
  await serveStream(connection.response, reader, serverSentEvents, defaultStreamLimits);
  return text;
}

describe('a stream on a connection', () => {
  it('stops pulling while the client accepts nothing, and finally disconnects it', async () => {
    const { state, reader } = busyReader();
    const connection = new Connection();
    const limits = { ...defaultStreamLimits, stallMs: 20 };
    await serveStream(connection.response, reader, serverSentEvents, limits);
    expect(connection.destroyed).toBe(true);
    expect(state.pulls).toBeLessThan(5);
  });

  it('overwrites no batch of a backlog that the socket still needs', async () => {
    const cursors = ['c1', 'c2', 'c3'];
    const left = [...cursors];
    const pull = async (sink: ItemSink): Promise<Pulled> => {
      sink.control({ ...gap, cursor: left.shift()! });
      const ended = left.length === 0 ? 'shutdown' : undefined;
      return { count: 1, left: budget, cursor: 'c', hasBacklog: true, ended };
    };
    const sent: unknown[] = [];
    const slowSocket = new Writable({
      write: (bytes: Buffer, _, done) =>
        void setImmediate(() => {
          sent.push(JSON.parse(bytes.toString()));
          done();
        }),
    });
    const response = Object.assign(slowSocket, { writeHead() {}, flushHeaders() {} });
    const reader = { pull } as unknown as Reader;
    await serveStream(response as unknown as ServerResponse, reader, ndjson, defaultStreamLimits);
    expect(sent).toMatchObject(cursors.map((cursor) => ({ cursor })));
  });

  it("keeps no other writer's large buffer while the socket needs a batch", async () => {
    const other = new JsonWriter();
    other.raw(Buffer.alloc(4 * 1024 * 1024));
    other.take();
    const pull = async (sink: ItemSink): Promise<Pulled> => {
      sink.control(gap);
      return { count: 1, left: budget, cursor: 'c', hasBacklog: true, ended: 'shutdown' };
    };
    const sent: Buffer[] = [];
    const socket = new Writable({
      write(bytes: Buffer, _, done) {
        sent.push(bytes);
        other.raw(Buffer.alloc(1_000));
        done();
      },
    });
    const response = Object.assign(socket, { writeHead() {}, flushHeaders() {} });
    const reader = { pull } as unknown as Reader;
    await serveStream(response as unknown as ServerResponse, reader, ndjson, defaultStreamLimits);
    expect(sent[0]!.buffer.byteLength).toBeLessThanOrEqual(2 * defaultStreamLimits.chunkBytes);
    expect(JSON.parse(sent[0]!.toString())).toMatchObject({ cursor: 'c1' });
  });

  it('gives every message an id and data, and all but events a name', async () => {
    const text = await written(
      [{ ...gap, name: 'assigned', body: { partitions: [0] } }],
      [],
      [event, gap],
      'deleted',
    );
    expect(text.split('\n\n')).toEqual([
      'retry: 1000\nid: c1\nevent: assigned\ndata: {"partitions":[0]}',
      'id: c1\nevent: heartbeat\ndata: {}',
      expect.stringMatching(/^id: c1\ndata: \{"messageId".*\}$/),
      'id: c1\nevent: gap\ndata: {"reason":"expired"}',
      'id: c1\nevent: end\ndata: {"reason":"deleted"}',
      '',
    ]);
  });

  it('sends no end if the process shuts down, so that its client reconnects', async () => {
    expect(await written([gap], 'shutdown')).not.toContain('event: end');
  });

  it('does not start for a client that has already disconnected', async () => {
    const { state, reader } = busyReader();
    const connection = new Connection();
    connection.on('error', () => undefined);
    const closed = new Promise((resolve) => connection.once('close', resolve));
    connection.destroy();
    await closed;
    await serveStream(connection.response, reader, ndjson, defaultStreamLimits);
    expect(state.pulls).toBeLessThan(2);
  });

  it('stops when the client disconnects', async () => {
    const { state, reader } = busyReader();
    const connection = new Connection();
    const served = serveStream(connection.response, reader, ndjson, defaultStreamLimits);
    connection.destroy();
    await served;
    expect(state.pulls).toBeLessThan(5);
  });
});

describe('the format', () => {
  it.each([
    [undefined, 'poll'],
    ['*/*', 'poll'],
    ['text/event-stream', 'sse'],
    ['application/x-ndjson; q=0.9, */*', 'ndjson'],
    ['text/html', undefined],
  ])('for Accept %s is %s', (accept, kind) => {
    expect(negotiate(accept)).toBe(kind);
  });
});
