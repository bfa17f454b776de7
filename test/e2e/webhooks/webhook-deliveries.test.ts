import { reachesDeliveries } from '../../support/event-deliveries.js';
import { expire } from '../../support/expire.js';
import { latch } from '../../support/labelled-receiver.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();
const LATER = { maxAttempts: 2, backoffSeconds: [3_600], jitter: 0 };
const NEVER = { maxAttempts: 1 };
const TIME = expect.any(String);
const get = (path: string) => millrace().must('GET', path);
const newTopic = () => millrace().createTopic({ partitions: 1 });
const named = (...ids: string[]) => ({ data: ids.map((eventId) => ({ eventId })) });

describe("a webhook's deliveries", () => {
  const subscribe = webhooksOf(millrace, afterAll);

  it.concurrent('are listed by state, from rows and from the log', async () => {
    const topic = await newTopic();
    const hook = await subscribe(topic, { ordering: 'key', retry: LATER });
    hook.respond((label) => ({ status: label === 'a1' ? 422 : 200 }));
    const [first] = await publishLabels(millrace(), topic, 'a1', 'b1', 'a2');
    const retrying = {
      id: first!.messageId,
      source: '/tests',
      key: 'a',
      data: 'a1',
      state: 'retrying',
      attempts: 1,
      finishedAt: null,
      nextAttemptAt: TIME,
      error: { status: 422 },
    };
    await untilMatches(() => hook.deliveries(), {
      data: [
        { eventId: 'a2', state: 'waiting', reason: 'ordering', attempts: 0, startedAt: null },
        { eventId: 'b1', state: 'completed', attempts: 1, startedAt: TIME, finishedAt: TIME },
        retrying,
      ],
    });
    expect((await hook.deliveries('state=retrying')).data).toMatchObject([retrying]);
    expect(await hook.deliveries('state=completed&limit=2')).toMatchObject(named('b1'));
    expect((await hook.deliveries('state=retrying&type=other')).data).toEqual([]);

    await hook.turn('pause');
    await hook.shows(({ partitions }) => partitions[0]!.behind?.reason === 'halted');
    await publishLabels(millrace(), topic, 'c1');
    await untilMatches(() => hook.deliveries('state=waiting'), named('a2', 'c1'));
    const { nextCursor } = await hook.deliveries('state=waiting&limit=1');
    expect(await hook.deliveries(`state=waiting&cursor=${nextCursor}`)).toMatchObject({
      data: [{ eventId: 'c1', reason: 'paused' }],
      nextCursor: null,
    });
  });

  it.concurrent('are running in all views while their request is slow, also in a retry', async () => {
    const topic = await newTopic();
    const hook = await subscribe(topic, { retry: { maxAttempts: 3, backoffSeconds: [0, 3_600] } });
    const { opened, open } = latch();
    hook.respond(async (label) => {
      if (label === 'a1' || hook.attemptsOf('b1').length > 1) await opened;
      return { status: 500 };
    });
    const [first] = await publishLabels(millrace(), topic, 'a1', 'b1');
    const running = { state: 'running', attempts: 1, startedAt: TIME };
    await untilMatches(() => hook.deliveries('state=running'), {
      data: [running, { ...running, attempts: 2 }],
    });
    expect(await get(`${hook.path}/deliveries/${first!.messageId}`)).toMatchObject(running);
    await reachesDeliveries(millrace(), first!, hook.id, {
      state: 'running',
      next: { step: 'response' },
    });
    expect(await get(`${hook.path}/counts`)).toMatchObject({ running: 2, retrying: 0, waiting: 0 });
    open();
    await untilMatches(() => get(`${hook.path}/counts`), { running: 0, retrying: 2 });
  });

  it.concurrent('stay dead after their events have left the topic, and are listed by failure group', async () => {
    const topic = await newTopic();
    const hook = await subscribe(topic, { retry: NEVER });
    hook.respond((label) => ({ status: label === 'a1' ? 422 : 500 }));
    await publishLabels(millrace(), topic, 'a1', 'b1');
    await hook.waitForDeadLetters(2);
    await expire(topic, 2);
    await untilMatches(() => get(`${hook.path}/deliveries/a1?source=/tests`), {
      source: '/tests',
      state: 'dead',
      attempts: 1,
      finishedAt: TIME,
      event: null,
    });
    await untilMatches(() => get(`${hook.path}/deliveries/a1/attempts?source=/tests`), {
      data: [{ status: 'dead', responseStatus: 422 }],
    });
    expect(await hook.deliveries('state=dead')).toMatchObject(named('a1', 'b1'));
    const groups = (await get(`${hook.path}/failure-groups`))['data'] as {
      id: string;
      status: number;
    }[];
    const { id } = groups.find(({ status }) => status === 500)!;
    expect(await hook.deliveries(`group=${id}`)).toMatchObject(named('b1'));
  });

  it.concurrent('are deleted only by position if two dead ones share an id', async () => {
    const topic = await newTopic();
    const hook = await subscribe(topic, { retry: NEVER });
    hook.respond(() => ({ status: 422 }));
    const { messageId } = await millrace().publish(topic, 'a1', { id: 'same' });
    await millrace().publish(topic, 'b1', { id: 'same' });
    await hook.waitForDeadLetters(2);
    const letter = `${hook.path}/dead-letters/${messageId}`;
    const older = `${letter}?partition=0&offset=0`;
    const post = (path: string, fields: object) =>
      millrace().call('POST', `${hook.path}/${path}`, { json: { ids: [messageId], ...fields } });

    const refused = { status: 409, body: { code: 'SUBSCRIPTIONS.DEAD_LETTER_AMBIGUOUS' } };
    expect(await millrace().call('DELETE', letter)).toMatchObject(refused);
    expect(await post('dead-letters/delete', {})).toMatchObject(refused);
    expect(await get(older)).toMatchObject({ event: { data: 'a1' } });
    expect(await millrace().call('DELETE', older)).toMatchObject({ status: 204 });
    expect(await millrace().call('DELETE', older)).toMatchObject({ status: 404 });
    expect(await get(letter)).toMatchObject({ event: { data: 'b1' } });
    for (const [path, state] of [['dead-letters/delete'], ['retry', 'dead']] as const) {
      const at = { state, dryRun: true, partition: 0, offset: 1 };
      expect(await post(path, at)).toMatchObject({ body: { total: 1 } });
      expect(await post(path, { ...at, offset: 0 })).toMatchObject({ body: { total: 0 } });
      expect(await post(path, { ...at, ids: ['other'] })).toMatchObject({ body: { total: 0 } });
      expect(await post(path, { ...at, ids: ['a', 'b'] })).toMatchObject({ status: 400 });
    }
  });

  it.concurrent("are resent through the webhook's handle, which also rotates the secret", async () => {
    const topics = [await newTopic(), await newTopic()];
    const hook = await subscribe(topics[0]!, {}, { topic: undefined, topics });
    const webhook = millrace().library().webhook(hook.id);
    const { messageId } = await millrace().publish(topics[1]!, 'a1');
    await untilMatches(() => webhook.get(messageId), { state: 'completed' });
    const delivery = (await webhook.get(messageId))!;
    expect(await webhook.get({ ...delivery, partition: 9 })).toBeNull();

    const [former, rotated] = [await webhook.secret(), await webhook.rotateSecret()];
    expect(rotated).not.toBe(former);
    expect(await webhook.secret()).toBe(rotated);
    expect(await webhook.resend(delivery)).toMatchObject({ total: 1 });
    await untilMatches(async () => hook.taken, ['a1', 'a1']);
  });

  it.concurrent("are found and resent by id in any topic, but never another tenant's", async () => {
    const topics = [await newTopic(), await newTopic()];
    const hook = await subscribe(topics[0]!, {}, { topic: undefined, topics, tenant: 'acme' });
    const publish = (label: string, tenant: string) =>
      millrace().publish(topics[1]!, label, { id: 'same', tenant });
    const [own, foreign] = [await publish('a1', 'acme'), await publish('b1', 'globex')];
    const path = `${hook.path}/deliveries`;
    await untilMatches(() => get(`${path}/same`), {
      id: own.messageId,
      topic: topics[1],
      state: 'completed',
      data: 'a1',
    });
    const key = await millrace().createKey({ scopes: ['manage'], tenant: 'acme' });
    expect(await millrace().must('GET', `${path}/same`, { key })).not.toHaveProperty('data');

    const refusals = [
      await millrace().call('GET', `${path}/${foreign.messageId}`, { key }),
      await millrace().call(
        'GET',
        `${path}/${foreign.messageId}?topic=${topics[1]}&partition=0&offset=1`,
        { key },
      ),
      await millrace().call('GET', `${path}/${foreign.messageId}/attempts`, { key }),
      await millrace().call('GET', `${path}/same?tenant=globex`),
      await millrace().call('POST', `${hook.path}/resend`, {
        json: { ids: ['same', foreign.messageId] },
      }),
    ];
    expect(refusals).toMatchObject(
      refusals.map(() => ({ status: 404, body: { code: 'DELIVERIES.NOT_FOUND' } })),
    );
    expect(await hook.operate('resend', { ids: ['same', own.messageId] })).toMatchObject({
      total: 1,
      delivered: 1,
    });
    expect(hook.taken).toEqual(['a1', 'a1']);
  });
});
