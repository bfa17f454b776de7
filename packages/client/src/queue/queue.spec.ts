import { Millrace } from '../millrace.js';
import { nextTurn } from '../signals.js';
import { problem } from '../testing/responses.js';

/** A Millrace that has the queue `mail`, and answers about it only after `open()`. */
function slowMillrace(maxPendingBytes?: number) {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => (open = resolve));
  const [stored, checks]: [unknown[], AbortSignal[]] = [[], []];
  const refusals: Response[] = [];
  const fetch: typeof globalThis.fetch = async (url, init) => {
    if ((url as string).includes('/events')) {
      const events: { data: unknown }[] = JSON.parse(init!.body as string);
      const results = events.map(({ data }) => ({ messageId: 'm', offset: stored.push(data) }));
      return Response.json({ events: results });
    }
    if ((url as string).includes('/compare')) checks.push(init!.signal!);
    await opened;
    return refusals.shift() ?? Response.json({ kind: 'queue', topic: 'mail' });
  };
  const millrace = new Millrace({ apiKey: 'k', fetch, maxPendingBytes });
  return { millrace, open, stored, checks, refusals };
}

describe("while a queue's handle checks its queue", () => {
  it('keeps the order and the data of jobs, and checks only once', async () => {
    const { millrace, open, stored, checks } = slowMillrace();
    const data = { n: 0 };
    const add = (signal?: AbortSignal) => {
      data.n += 1;
      return millrace.queue('mail').add('a', data, { signal });
    };
    const adding = [
      add(new AbortController().signal),
      add(),
      add(),
      millrace.queue('mail').ensure(),
    ];
    open();
    await Promise.all(adding);
    await add();
    expect(stored).toEqual([1, 2, 3, 4].map((n) => ({ n })));
    expect(checks).toHaveLength(1);
  });

  it('ends only the call whose signal aborts', async () => {
    const { millrace, open, stored } = slowMillrace();
    const [mail, stop] = [millrace.queue('mail'), new AbortController()];
    const [first, second] = [mail.add('a', 1, { signal: stop.signal }), mail.add('a', 2)];
    stop.abort();
    await expect(first).rejects.toMatchObject({ code: 'CLIENT.ABORTED', mayBeStored: false });
    open();
    await second;
    expect(stored).toEqual([2]);
  });

  it('stops when nobody waits, and starts again for the next call', async () => {
    const { millrace, open, checks } = slowMillrace();
    const [mail, stop] = [millrace.queue('mail'), new AbortController()];
    const adding = mail.add('a', 1, { signal: stop.signal });
    while (checks.length === 0) await nextTurn();
    stop.abort();
    await expect(adding).rejects.toThrow('is not stored');
    expect(checks[0]!.aborted).toBe(true);
    open();
    await mail.add('a', 2);
  });

  it('does not remember a refusal', async () => {
    const { millrace, open, refusals } = slowMillrace();
    refusals.push(Response.json({ code: 'A.B', detail: 'No.' }, { status: 401 }));
    open();
    await expect(millrace.queue('mail').add('a', 1)).rejects.toMatchObject({ code: 'A.B' });
    await millrace.queue('mail').add('a', 2);
  });

  it('counts the waiting jobs towards maxPendingBytes', async () => {
    const { millrace, open } = slowMillrace(1_000);
    const mail = millrace.queue('mail');
    const first = mail.add('a', 1);
    await expect(mail.add('a', 2)).rejects.toMatchObject({ code: 'CLIENT.BUFFER_FULL' });
    open();
    await first;
    await mail.add('a', 3);
  });
});

it('rejects an add after one try to create its topic again, although further adds arrive', async () => {
  const sizes: number[] = [];
  const later: Promise<unknown>[] = [];
  const queue = new Millrace({
    fetch: async (url, init) => {
      if (!url.includes('/events')) return problem(403, 'AUTH.SCOPE_MISSING');
      sizes.push((JSON.parse(init.body as string) as unknown[]).length);
      if (later.length < 5) later.push(queue.add('t', null).catch(() => undefined));
      // The new add joins the next batch.
      await new Promise((resolve) => setImmediate(resolve));
      return problem(404, 'CATALOG.TOPIC_NOT_FOUND');
    },
  }).queue('gone');
  await expect(queue.add('t', null)).rejects.toMatchObject({ code: 'CATALOG.TOPIC_NOT_FOUND' });
  expect(sizes).toEqual([1, 2]);
  for (const add of later) await add;
});

it('checks its queue again if the server has created the topic anew', async () => {
  const offsets = [0, 1, 0];
  const requests: string[] = [];
  const queue = new Millrace({
    fetch: async (url) => {
      if (url.includes('/compare')) requests.push('check');
      if (!url.includes('/events')) return Response.json({ kind: 'queue', topic: 'mail' });
      requests.push('add');
      return Response.json({ events: [{ messageId: 'm', offset: offsets.shift() }] });
    },
  }).queue('mail');
  while (offsets.length > 0) await queue.add('t', null);
  expect(requests).toEqual(['check', 'add', 'add', 'add', 'check']);
});
