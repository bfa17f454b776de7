import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

type Request = readonly [method: string, path: string, json: unknown];

/** A request for each thing that a tenant can have, and the path of that thing. */
function thingsOf(topic: string, tenant: string): readonly (readonly [Request, string])[] {
  const id = uniqueName('thing');
  const named = (path: string, json: object, query = '') =>
    [['PUT', `/v1/${path}/${id}${query}`, json], `/v1/${path}/${id}${query}`] as const;
  const posted = (path: string, json: object) =>
    [['POST', `/v1/${path}`, { id, tenant, ...json }], `/v1/${path}/${id}`] as const;
  const [later, query] = [
    `/v1/topics/${topic}/scheduled-events`,
    `?tenant=${encodeURIComponent(tenant)}`,
  ];
  return [
    posted('keys', { scopes: ['publish'] }),
    posted('subscriptions', { topic, kind: 'queue' }),
    posted('batch-jobs', { topic }),
    named('sources', { topic, tenant, provider: 'github', secrets: [] }),
    named('schedules', { topic, cron: '@yearly', event: {} }, query),
    [['POST', `${later}${query}&id=${id}&delaySeconds=86400`, 1], `${later}/${id}${query}`],
  ];
}

const send = ([method, path, json]: Request) => millrace().must(method, path, { json });
const statusOf = async (path: string) => (await millrace().call('GET', path)).status;

describe('a deleted tenant', () => {
  // The tenant is only named, and its id needs escaping.
  const [tenant, neighbour] = [uniqueName('Gone/ü'), uniqueName('neighbour')];
  afterAll(() => millrace().call('DELETE', `/v1/tenants/${neighbour}`));

  it('loses all its things, and its id is refused until it is released', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const [own, others] = [thingsOf(topic, tenant), thingsOf(topic, neighbour)];
    for (const [request] of [...own, ...others]) await send(request);
    const key = await millrace().createKey({ scopes: ['manage'], tenant });
    const publish: Request = [
      'POST',
      `/v1/topics/${topic}/events?tenant=${encodeURIComponent(tenant)}`,
      1,
    ];
    await send(publish);

    const path = `/v1/tenants/${encodeURIComponent(tenant)}`;
    expect(await millrace().call('DELETE', path)).toMatchObject({
      status: 202,
      location: `${path}/deletion`,
    });
    await untilMatches(() => millrace().must('GET', `${path}/deletion`), { status: 'done' });
    for (const [, thing] of own) expect([thing, await statusOf(thing)]).toEqual([thing, 404]);
    for (const [, thing] of others) expect([thing, await statusOf(thing)]).toEqual([thing, 200]);
    await untilMatches(() => millrace().call('GET', '/v1/topics', { key }), { status: 401 });
    const refused: readonly Request[] = [publish, ['PUT', path, {}], ...own.map(([one]) => one)];
    for (const request of refused)
      await untilPasses(() => expect(send(request)).rejects.toThrow('ACCESS.TENANT_DELETED'));

    const release = (json: object) => send(['POST', `${path}/release`, json]);
    await untilPasses(() => expect(release({})).rejects.toThrow('TENANTS.EVENTS_REMAIN'));
    await release({ force: true });
    await untilPasses(() => send(publish));

    // The next owner sees nothing of the former one in the audit log.
    const next = millrace().as(await millrace().createKey({ scopes: ['manage'], tenant }));
    const audit = `/v1/activity/audit?action=subscription.deleted&tenant=${encodeURIComponent(tenant)}`;
    await eventually(
      () => millrace().must<{ data: AuditEntry[] }>('GET', audit),
      ({ data }) => data.length === 1,
    );
    expect((await next.must('GET', audit))['data']).toEqual([]);
  });
});
