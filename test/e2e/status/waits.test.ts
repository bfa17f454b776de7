import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();
const AT_ONCE = { timeoutSeconds: 0 };

async function setUp(limits = {}) {
  const client = millrace().library();
  const topic = await millrace().createTopic({ partitions: 3 });
  await client
    .queue(topic, {
      topic,
      resultSeconds: 600,
      ...limits,
    })
    .ensure();
  /** Runs a worker that returns each job's data, until the waits have ended. */
  async function working<T>(waits: Promise<T>[]): Promise<T[]> {
    const stop = new AbortController();
    const worker = client.work(topic, ({ event }) => event.data, {
      concurrency: 10,
      signal: stop.signal,
    });
    return (await Promise.all([Promise.all(waits).finally(() => stop.abort()), worker]))[0];
  }
  return { client, topic, working };
}

describe('waiting for a result', () => {
  it.each(['publish', 'schedule'])(
    'gives each of many calls of %s its own, small or large',
    async (verb) => {
      const { client, topic, working } = await setUp();
      const values = Array.from({ length: 300 }, (_, n) => `${n} `.repeat(n % 15 ? 1 : 4_000));
      const waits = values.map(async (data, n) => {
        const event = { data, key: `${n}` };
        const job = await (verb === 'publish'
          ? client.publish(topic, event)
          : client.schedule(topic, event, { delaySeconds: n % 2 }));
        return (await client.waitFor(job)).result;
      });
      expect(await working(waits)).toEqual(values);
    },
  );

  it.concurrent("gives a duplicate its original's result, but not an event whose offset another has", async () => {
    const { client, topic, working } = await setUp();
    const publish = (idempotencyKey: string) =>
      client.publish(topic, { data: 7 }, { idempotencyKey });
    const [first, repeat, { messageId }] = [
      await publish('a'),
      await publish('a'),
      await publish('b'),
    ];
    expect(repeat.duplicate).toBe(true);
    expect(await working([client.waitFor(repeat)])).toMatchObject([{ result: 7 }]);
    await expect(client.waitFor({ ...first, messageId })).rejects.toMatchObject({ status: 404 });
  });

  it.concurrent.each([1, 9_000])(
    'gives all callers of a unique job the result of the one that ran: %i bytes',
    async (bytes) => {
      const { client, topic, working } = await setUp();
      const publisher = millrace().as(await millrace().createKey({ scopes: ['publish'] }));
      const publish = (letter: string) =>
        client.publish(topic, { id: letter, uniqueKey: 'u', data: letter.repeat(bytes) });
      const first = await publish('a');
      const waits = [client.waitFor(first)];
      for (const letter of 'bcd') {
        waits.push(client.waitFor(await publish(letter)));
        await millrace().must('GET', `/v1/queues/${topic}/stats`);
      }
      await expect(client.waitFor(first, AT_ONCE)).rejects.toThrow('it is waiting');
      for (const finished of [...(await working(waits)), await client.waitFor(first)])
        expect(finished).toMatchObject({ handled: true, result: 'd'.repeat(bytes) });

      expect((await publisher.library().waitFor(first)).outcomes[0]!.reason).toBe('superseded');
      expect(await client.queue(topic).get('a')).not.toHaveProperty('result');
      const [next] = await working([client.waitFor(await publish('e'))]);
      expect(next!.result).toBe('e'.repeat(bytes));
    },
  );

  it('blames the caller for garbage', async () => {
    const { client, topic } = await setUp();
    const { partition, offset, messageId } = await client.publish(topic, {});
    const wait = { id: 'a', partition, offset, messageId };
    const numbers = [-1, 0.5, 3, 2 ** 31, 2 ** 53 - 1, 1e30];
    const texts = ['', ',', '\0', '\ud800', '__proto__', 'x'.repeat(5_000)];
    const bodies = [null, true, {}, [], ...numbers, ...texts].flatMap((bad) => [
      ...Object.keys(wait).map((field) => ({ waits: [wait, { ...wait, [field]: bad }] })),
      ...[bad, [bad]].flatMap((each) => [{ waits: each }, { subscriptions: each }]),
    ]);
    const faults = [];
    for (const more of bodies) {
      const json = { waits: [wait], waitSeconds: 0, ...more };
      const { status, body } = await millrace().call('POST', `/v1/topics/${topic}/waits`, { json });
      const text = JSON.stringify(body);
      // A wait must also not count as finished, because no worker runs.
      if (status >= 500 || /"status":5|"finished":true/.test(text))
        faults.push(JSON.stringify(more) + text);
    }
    expect(faults).toEqual([]);
  });

  it('tells the waiting events of an overflow from the finished ones', async () => {
    const { client, topic, working } = await setUp({ perKey: { maxPerSecond: 1 } });
    // A limited key has 256 events in memory, and the rest in its overflow.
    const keys = [...Array<string>(600).fill('loud'), 'quiet'];
    const jobs = await Promise.all(keys.map((key) => client.publish(topic, { key, data: key })));
    const ends = await working([jobs[0]!, jobs.at(-1)!].map((job) => client.waitFor(job)));
    expect(ends).toMatchObject([{ result: 'loud' }, { result: 'quiet' }]);
    await expect(client.waitFor(jobs.at(-2)!, AT_ONCE)).rejects.toThrow('it is waiting');
    await client.subscriptions.delete(topic);
  });

  it.concurrent("follows a scheduled event that is moved or cancelled, but not another tenant's", async () => {
    const { client, topic, working } = await setUp();
    const schedule = (id: string) =>
      client.schedule(topic, { id, data: 7 }, { delaySeconds: 3_600, replace: true });
    const replaced = await schedule('a');
    const [moved, cancelled] = [await schedule('a'), await schedule('b')];
    const waits = [moved, cancelled, replaced].map((job) =>
      client.waitFor(job).catch((error) => error),
    );
    await expect(client.waitFor(moved, AT_ONCE)).rejects.toThrow('It is still scheduled.');
    const rights = { scopes: ['publish'], tenant: 'rival', topics: [topic] };
    const rival = millrace().library({ apiKey: await millrace().createKey(rights) });
    const notFound = { code: 'SCHEDULER.EVENT_NOT_FOUND' };
    await expect(rival.waitFor(moved, AT_ONCE)).rejects.toMatchObject(notFound);
    await client.scheduledEvents.move(topic, moved.id, { delaySeconds: 0 });
    await client.scheduledEvents.cancel(topic, cancelled.id);
    expect(await working(waits)).toMatchObject([{ result: 7 }, notFound, notFound]);
  });

  it.concurrent("lets a worker's key wait only for the jobs of its own queue", async () => {
    const { client, topic, working } = await setUp();
    const picky = await millrace().createQueue(topic, { filter: { exact: { type: 'other' } } });
    const stream = await millrace().createStream(topic);
    const hidden = await millrace().createQueue(topic);
    const rights = { scopes: ['consume'], subscriptions: [topic, picky, stream] };
    const worker = millrace()
      .as(await millrace().createKey(rights))
      .library();
    const job = await client.publish(topic, { data: 7 });
    const wait = (id?: string, event = job) =>
      worker.waitFor(event, { subscriptions: id ? [id] : undefined });
    expect(await working([wait(topic)])).toMatchObject([{ handled: true, result: 7 }]);
    const foreign = await client.publish(await millrace().createTopic(), { data: 8 });
    const refused = [wait(), wait(picky), wait(stream), wait(hidden), wait(topic, foreign)];
    expect(await Promise.all(refused.map((each) => each.catch(({ code }) => code)))).toEqual([
      'AUTH.SCOPE_MISSING',
      'EVENTS.NOT_FOUND',
      'SUBSCRIPTIONS.NOT_FOUND',
      'AUTH.SUBSCRIPTION_FORBIDDEN',
      'SUBSCRIPTIONS.NOT_FOUND',
    ]);
  });

  it.concurrent('leaves out a stream that only browsers watch, unless it is named', async () => {
    const { client, topic, working } = await setUp();
    const stream = await millrace().createStream(topic);
    await millrace().must('POST', `/v1/streams/${stream}/tokens`, { json: {} });
    const job = await client.publish(topic, { data: 7 });
    const outcomes = [{ state: 'completed' }];
    expect(await working([client.waitFor(job)])).toMatchObject([{ handled: true, outcomes }]);
    await expect(client.waitFor(job, { ...AT_ONCE, subscriptions: [stream] })).rejects.toThrow(
      'no-reader',
    );
  });

  it.concurrent.each([
    ['POST', 'queues/{id}/purge', { outcomes: [{ state: 'skipped' }] }],
    ['DELETE', 'subscriptions/{id}', { code: 'SUBSCRIPTIONS.NOT_FOUND' }],
  ] as const)('ends without a hint after %s %s', async (method, path, end) => {
    const { client, topic } = await setUp();
    const job = await client.publish(topic, {});
    const options = { subscriptions: [topic], timeoutSeconds: Infinity };
    const waited = client.waitFor(job, options).catch((error) => error);
    await expect(client.waitFor(job, AT_ONCE)).rejects.toThrow('waiting');
    await millrace().must(method, `/v1/${path.replace('{id}', topic)}`);
    expect(await waited).toMatchObject(end);
  });
});
