import { Client } from 'pg';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { notificationsAbout, notificationsTopicOf } from '../../support/notifications.js';
import { SseConnection } from '../../support/sse.js';
import { useMillrace } from '../../support/use-millrace.js';
import { describeAuditLog } from '../support/audit-log.js';
import { describeSessions } from '../support/sessions.js';

const millrace = useMillrace();

// What keys allow, from a client's view.
describe('keys', () => {
  it('are required on every route except the probes', async () => {
    const { status, headers, body } = await millrace().call('GET', '/v1/topics', { key: null });
    expect(status).toBe(401);
    expect(headers.get('content-type')).toContain('application/problem+json');
    expect(body['code']).toBe('AUTH.KEY_MISSING');
    expect((await millrace().call('GET', '/livez', { key: null })).status).toBe(200);
    const askWhetherReady = () => millrace().call('GET', '/readyz', { key: null });
    await eventually(askWhetherReady, ({ status: ready }) => ready === 200);
  });

  it('that are unknown are rejected', async () => {
    const answer = await millrace().call('GET', '/v1/topics', { key: `mr_${'x'.repeat(43)}` });
    expect(answer.status).toBe(401);
    expect(answer.body['code']).toBe('AUTH.KEY_INVALID');
  });

  it('with a limit on topics reach no other topic', async () => {
    const [mine, other] = [await millrace().createTopic(), await millrace().createTopic()];
    const key = await millrace().createKey({ scopes: ['publish'], topics: [mine] });
    const publish = (topic: string) =>
      millrace().call('POST', `/v1/topics/${topic}/events`, { key, json: 1 });
    expect((await publish(mine)).status).toBe(202);
    const refused = await publish(other);
    expect(refused.status).toBe(403);
    expect(refused.body['code']).toBe('AUTH.TOPIC_FORBIDDEN');
  });

  it('stop working everywhere after they are revoked, including open streams', async () => {
    const topic = await millrace().createTopic();
    const stream = await millrace().createStream(topic);
    const id = uniqueName('key');
    const { key } = await millrace().must<{ key: string }>('POST', '/v1/keys', {
      json: { id, scopes: ['publish', 'consume'] },
    });
    const reader = await SseConnection.open(millrace(), stream, { key });
    await millrace().as(key).publish(topic, { n: 1 });
    await reader.events(1);
    expect((await millrace().call('DELETE', `/v1/keys/${id}`)).status).toBe(204);
    const publish = () =>
      millrace().call('POST', `/v1/topics/${topic}/events`, { key, json: { n: 2 } });
    await eventually(publish, ({ status }) => status === 401, 10);
    let last = await reader.next();
    while (last !== undefined) last = await reader.next();
    expect(last).toBeUndefined();
  });

  it('show their last use, and raise a notification if they are used and expire soon', async () => {
    const { installation } = millrace();
    const notifications = notificationsTopicOf(installation.kafka.prefix);
    await millrace().must('PUT', `/v1/topics/${notifications}`, { json: { partitions: 1 } });
    const topic = await millrace().createTopic();
    const [used, unused] = [uniqueName('key'), uniqueName('key')];
    const expiresAt = new Date(Date.now() + 86_400_000).toISOString();
    const key = await millrace().createKey({ id: used, scopes: ['publish'], expiresAt });
    await millrace().createKey({ id: unused, scopes: ['publish'], expiresAt });
    const database = new Client({ connectionString: installation.databaseUrlOf('access') });
    await database.connect();
    await database.query(
      `UPDATE access.keys SET created_at = created_at - interval '30 days' WHERE id = ANY ($1)`,
      [[used, unused]],
    );
    await database.end();

    await millrace().as(key).publish(topic, { n: 1 });
    const [told] = await eventually(
      () => notificationsAbout(millrace(), notifications, used),
      ({ length }) => length > 0,
    );
    const { lastUsedAt } = await millrace().must<{ lastUsedAt: string }>('GET', `/v1/keys/${used}`);
    expect(told!.event).toMatchObject({
      type: 'millrace.key.expiring',
      data: {
        text: `The API key ${used} expires at ${expiresAt}. It was last used at ${lastUsedAt}.`,
      },
    });
    expect(await millrace().must('GET', `/v1/keys/${unused}`)).toMatchObject({
      status: 'expiring',
      lastUsedAt: null,
    });
    expect(await notificationsAbout(millrace(), notifications, unused)).toEqual([]);
  });
});

describeSessions(millrace);
describeAuditLog(millrace);
