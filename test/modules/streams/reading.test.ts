import { EventData } from '#model/events/event-data.js';
import { eventually } from '../../support/eventually.js';
import { envelopes, SseConnection, type Envelope } from '../../support/sse.js';
import { StreamsApp, testBed, type TestBed } from './streams-app.js';

const idsOf = (messages: readonly { readonly data: string }[]): readonly string[] =>
  envelopes(messages).map(({ event }) => event.id);

interface Poll {
  readonly events: readonly Envelope[];
  readonly cursor: string;
}

interface Stats {
  readonly partitions: readonly { readonly lag: number }[];
}

describe('a stream', () => {
  let bed: TestBed;
  let app: StreamsApp;

  beforeAll(async () => {
    bed = await testBed();
    app = await StreamsApp.start(bed);
  });
  afterAll(async () => {
    await app.stop();
    await bed.database.drop();
  });

  const poll = (stream: string, query: string) =>
    app.client.must<Poll>('GET', `/v1/streams/${stream}/events?${query}`, {
      headers: { accept: 'application/json' },
    });
  const pollIds = async (stream: string, query: string) =>
    (await poll(stream, query)).events.map(({ event }) => event.id);

  it('delivers events that were stored before and during reading, in order', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    await app.publishNumbers(topic.name, 1, 3);
    const reader = await SseConnection.open(app.client, stream);
    expect(idsOf(await reader.events(3))).toEqual(['1', '2', '3']);
    await app.publishNumbers(topic.name, 4, 5);
    expect(idsOf(await reader.events(2))).toEqual(['4', '5']);
    reader.close();
  });

  it('delivers the exact bytes of payloads, except line ends between JSON tokens', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    const text = '{"b": 1.0,  "a":12345678901234567890,\r\n"é":"\\u00e9\\n"}';
    await app.publish(topic.name, [
      { id: '1', data: EventData.received(Buffer.from(text), 'application/json') },
    ]);
    const reader = await SseConnection.open(app.client, stream);
    const [message] = await reader.events(1);
    expect(message!.data).toContain(`"data":${text.replace('\r\n', ' ')}}`);
    expect(JSON.parse(message!.data)).toMatchObject({
      topic: topic.name,
      partition: 0,
      offset: 0,
      messageId: expect.stringMatching(/^msg_/),
      event: { specversion: '1.0', id: '1', source: '/test', type: 'test' },
    });
    reader.close();
  });

  it('has no lag of skipped events if its client commits only the cursors of events', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name, { filter: { exact: { type: 'a' } } });
    const events = ['a', 'b', 'b'].map((type, id) => ({ id: String(id), type, partition: 0 }));
    await app.publish(topic.name, events);
    const reader = await SseConnection.open(app.client, stream);
    const [event] = await reader.events(1);
    await app.client.must('POST', `/v1/streams/${stream}/commit`, { json: { cursor: event!.id } });
    reader.close();
    const { partitions } = await eventually(
      () => app.client.must<Stats>('GET', `/v1/subscriptions/${stream}/stats`),
      (stats) => stats.partitions.every(({ lag }) => lag === 0),
    );
    expect(partitions[0]).toMatchObject({ committedOffset: 3 });
  });

  it('continues after the Last-Event-ID, whatever was committed', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    await app.publishNumbers(topic.name, 1, 5);
    const first = await SseConnection.open(app.client, stream);
    const read = await first.events(4);
    const commit = { json: { cursor: read[3]!.id } };
    await app.client.must('POST', `/v1/streams/${stream}/commit`, commit);
    first.close();
    const second = await SseConnection.open(app.client, stream, { lastEventId: read[1]!.id! });
    expect(idsOf(await second.events(3))).toEqual(['3', '4', '5']);
    second.close();
    const third = await SseConnection.open(app.client, stream);
    expect(idsOf(await third.events(1))).toEqual(['5']);
    third.close();
  });

  it('starts where the reader wants, or else at the committed cursor', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    await app.publishNumbers(topic.name, 1, 2);
    const { cursor } = await poll(stream, 'waitSeconds=10&limit=1');
    await app.client.must('POST', `/v1/streams/${stream}/commit`, { json: { cursor } });
    expect(await pollIds(stream, 'waitSeconds=10&from=earliest')).toEqual(['1', '2']);
    expect(await pollIds(stream, 'waitSeconds=10&from=offset:0:1')).toEqual(['2']);
    expect(await pollIds(stream, 'waitSeconds=0&from=latest')).toEqual([]);
    expect(await pollIds(stream, `waitSeconds=10&from=2020-01-01T00:00:00Z`)).toEqual(['1', '2']);
    expect(await pollIds(stream, 'waitSeconds=10')).toEqual(['2']);
  });

  it('returns the same events for an older cursor, in case a response was lost', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    await app.publishNumbers(topic.name, 1, 9);
    const first = await poll(stream, 'waitSeconds=10&limit=3');
    expect(await pollIds(stream, `waitSeconds=10&limit=3&cursor=${first.cursor}`)).toEqual([
      '4',
      '5',
      '6',
    ]);
    expect(await pollIds(stream, `waitSeconds=10&limit=3&cursor=${first.cursor}`)).toEqual([
      '4',
      '5',
      '6',
    ]);
  });

  it('returns all stored events to a poll while others read the topic live', async () => {
    const topic = await app.createTopic({ partitions: 3 });
    const live = await SseConnection.open(app.client, await app.client.createStream(topic.name));
    for (let n = 0; n < 21; n += 1) {
      await app.publishNumbers(topic.name, n, n, n % 3);
      await live.events(1);
    }
    live.close();
    for (const query of ['waitSeconds=10&limit=100', 'waitSeconds=0']) {
      const stream = await app.client.createStream(topic.name);
      expect(await pollIds(stream, query)).toHaveLength(21);
    }
  });

  it('assigns all partitions to each poll if nothing is left to commit, also without a cursor', async () => {
    const topic = await app.createTopic({ partitions: 4 });
    const stream = await app.client.createStream(topic.name);
    expect(await pollIds(stream, 'waitSeconds=0')).toEqual([]);
    for (const round of [0, 1]) {
      for (const partition of [0, 1, 2, 3])
        await app.publishNumbers(topic.name, round, round, partition);
      const { events, cursor } = await poll(stream, 'waitSeconds=10');
      expect(events.map(({ event }) => event.id)).toEqual(Array(4).fill(String(round)));
      await app.client.must('POST', `/v1/streams/${stream}/commit`, { json: { cursor } });
    }
  });

  it('responds to a poll as soon as there is an event', async () => {
    const topic = await app.createTopic({ partitions: 2 });
    const stream = await app.client.createStream(topic.name);
    const { cursor } = await poll(stream, 'waitSeconds=0');
    const waiting = poll(stream, `waitSeconds=60&cursor=${cursor}`);
    await app.publishNumbers(topic.name, 1, 1, 1);
    expect((await waiting).events.map(({ event }) => event.id)).toEqual(['1']);
  });

  it('is available as lines of JSON with a cursor each', async () => {
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    await app.publishNumbers(topic.name, 1, 2);
    const hangUp = new AbortController();
    const path = `/v1/streams/${stream}/events`;
    const answer = await fetch(app.client.installation.url('GET', path), {
      headers: {
        accept: 'application/x-ndjson',
        authorization: `Bearer ${app.client.installation.adminKey}`,
      },
      signal: hangUp.signal,
    });
    expect(answer.headers.get('content-type')).toContain('application/x-ndjson');
    let text = '';
    for await (const chunk of answer.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk;
      if (text.includes('"id":"2"') && text.endsWith('\n')) break;
    }
    hangUp.abort();
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(lines[0]).toMatchObject({ control: 'assigned', partitions: [0] });
    expect(lines.slice(1)).toMatchObject([
      { cursor: expect.any(String), offset: 0, event: { id: '1' } },
      { cursor: expect.any(String), offset: 1, event: { id: '2' } },
    ]);
  });

  it('returns a clear error for an unknown subscription or an unsupported Accept', async () => {
    const missing = await app.client.call('GET', '/v1/streams/nobody/events');
    expect([missing.status, missing.body['code']]).toEqual([404, 'SUBSCRIPTIONS.NOT_FOUND']);
    const topic = await app.createTopic();
    const stream = await app.client.createStream(topic.name);
    const codeOf = async (path: string, headers: Record<string, string> = {}) => {
      const { status, body } = await app.client.call('GET', path, { headers });
      return [status, body['code']];
    };
    const events = `/v1/streams/${stream}/events`;
    expect(await codeOf(events, { accept: 'text/html' })).toEqual([400, 'STREAMS.FORMAT_UNKNOWN']);
    expect(await codeOf(`${events}?from=yesterday`)).toEqual([400, 'EVENTS.POSITION_INVALID']);
    expect(await codeOf(`${events}?from=offset:0:5`)).toEqual([400, 'EVENTS.POSITION_INVALID']);
    expect(await codeOf(`${events}?cursor=nonsense`)).toEqual([400, 'REQUEST.CURSOR_INVALID']);
    expect(await codeOf(`${events}?waitSeconds=61`)).toEqual([400, 'REQUEST.INVALID']);
    expect(await codeOf(`${events}?unknown=1`)).toEqual([400, 'REQUEST.UNKNOWN_FIELD']);
  });
});
