import { eventsOf } from '../support/batch-events.js';
import { eventually } from '../support/eventually.js';
import { misbehave, Receiver, type ReceivedRequest } from '../support/receiver.js';
import { Load } from './support/load.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { Webhook } from './support/webhook.js';

const topic = 'batched';
const settings = { batch: { maxEvents: 20, maxSeconds: 0.2 }, timeoutSeconds: 60 };
const messageIdsOf = (request: ReceivedRequest) =>
  eventsOf(request).map((event) => event.millracemessageid);

describe('batched webhooks, with kill -9 and a planned restart under load', () => {
  let millrace: RealMillrace;
  let steady: Receiver;
  let choosy: Receiver;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
    [steady, choosy] = [await Receiver.listen(), await Receiver.listen()];
    await createLoadTopic(millrace, topic, []);
  }, 300_000);
  afterAll(async () => {
    await millrace.remove();
    await Promise.all([steady.close(), choosy.close()]);
  });

  /** Fails every third new batch once. While it hangs, it answers nothing. */
  function playSteady() {
    const play = { accepted: new Set<string>(), hangs: false, hanging: 0 };
    const seen = new Set<unknown>();
    steady.respond((request) => {
      if (play.hangs) {
        play.hanging += 1;
        return misbehave.hang();
      }
      const id = request.headers['webhook-id'];
      if (!seen.has(id) && seen.add(id).size % 3 === 0) return { status: 503 };
      for (const each of messageIdsOf(request)) play.accepted.add(each);
      return { status: 204 };
    });
    return play;
  }

  /** Never accepts two events: one fails its batch, the other one is listed. */
  function playChoosy() {
    const play = { accepted: new Set<string>(), bad: new Set<string>() };
    choosy.respond((request) => {
      const ids = messageIdsOf(request);
      const events = eventsOf(request).map(({ id }) => id);
      const [poison, listed] = [events.indexOf('key-1-0-20'), events.indexOf('key-1-1-20')];
      for (const index of [poison, listed]) if (index >= 0) play.bad.add(ids[index]!);
      if (poison >= 0) return { status: 500 };
      for (const id of ids) if (!play.bad.has(id)) play.accepted.add(id);
      const batchItemFailures = listed < 0 ? [] : [{ itemIdentifier: listed }];
      return { status: 200, body: JSON.stringify({ batchItemFailures }) };
    });
    return play;
  }

  it('lose no event, repeat only whole batches, and give up only on bad events', async () => {
    const [first, second] = [playSteady(), playChoosy()];
    const subscribe = (id: string, { url }: Receiver) =>
      Webhook.create(millrace, id, { topic, url, settings });
    const hooks = [await subscribe('steady', steady), await subscribe('choosy', choosy)] as const;
    const load = new Load(millrace, { topic, keys: 8, pauseMs: 30 });
    for (const part of ['application', 'application', undefined] as const) {
      const wanted = load.count + 200;
      await eventually(
        () => first.accepted.size,
        (size) => size > wanted,
        120,
      );
      Object.assign(first, { hangs: true, hanging: 0 });
      await eventually(
        () => first.hanging,
        (count) => count >= 3,
      );
      await (part === undefined ? millrace.stop() : millrace.kill(part));
      first.hangs = false;
      await millrace.start();
    }
    const published = new Set((await load.stop()).map(({ messageId }) => messageId));
    for (const hook of hooks) await hook.drained(120);

    expect(first.accepted).toEqual(published);
    expect(new Set([...second.accepted, ...second.bad])).toEqual(published);
    expect(new Set(await hooks[1].deadLetters())).toEqual(second.bad);
    expect(second.bad.size).toBe(2);
    // Together, the different batches have no record of the log twice.
    const batches = new Map(steady.requests.map((each) => [each.headers['webhook-id'], each]));
    const { partitions } = await hooks[0].stats();
    const records = partitions.reduce((sum, { endOffset }) => sum + endOffset, 0);
    const batched = [...batches.values()].flatMap(messageIdsOf);
    expect(batched.length).toBeLessThanOrEqual(records);
    for (const { headers, body } of steady.requests) {
      expect(batches.get(headers['webhook-id'])?.body.equals(body)).toBe(true);
    }
  }, 600_000);
});
