import pLimit from 'p-limit';

import { ROLE_SCOPES } from '#kits/auth/roles.js';
import type { Scope } from '#model/access/key-state.js';
import { commands, routes, sqsActions } from '../support/access-table.js';
import { eventually } from '../support/eventually.js';
import { ForeignProgram } from '../support/foreign-program.js';
import { narrowScopeOf, openedBy } from '../support/narrow-scopes.js';
import { Receiver } from '../support/receiver.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { callAction, sqsClient, type SqsCredentials } from '../support/sqs.js';
import { untilPasses } from '../support/until-passes.js';
import { useMillrace } from '../support/use-millrace.js';
import { entryPoints, type EntryPoint } from './support/entry-points.js';
import { kinds, mark, markersIn, plantMarkers } from './support/marked-work.js';

const millrace = useMillrace();

const HIDDEN = 'Hidden. It needs the scope browse.';
const DENIED = 'AUTH.SCOPE_MISSING';
const ROLES = { ...ROLE_SCOPES, operator: ['operate'] } as const;
const TIMELINE = 'GET /v1/timelines/{correlationId}';
/** These read the log for a limited time, so they could show less beside other requests. */
const SEARCHES = /\/(timelines|events|deliveries|attempts|jobs|try-filter|peek)\b/;

/** A response, with its error's code. */
interface Visit {
  readonly name: string;
  readonly body: unknown;
  readonly code: string | undefined;
}

const namesOf = (some: readonly { name: string }[]) =>
  [...new Set(some.map(({ name }) => name))].toSorted();
const succeeded = (visits: readonly Visit[]) => namesOf(visits.filter(({ code }) => !code));

/** Each marker that an entry point has shown, except the allowed ones. */
const leaks = (visits: readonly Visit[], allowed: readonly string[] = []) => [
  ...new Set(
    visits.flatMap(({ name, body }) =>
      markersIn(body)
        .filter((kind) => !allowed.includes(kind))
        .map((kind) => `${name}: ${kind}`),
    ),
  ),
];

/** The texts of all errors, also of those that Millrace words itself and that have no marker. */
function errorTexts(value: unknown, path = ''): string[] {
  if (typeof value === 'string')
    return /(error(\.message)?|\.pattern|\.detail)$/i.test(path) || value.includes('The receiver')
      ? [value]
      : [];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => errorTexts(inner, `${path}.${key}`));
}

/** The paths of a response's fields, without the indexes of lists. */
function fieldsOf({ name, body }: Pick<Visit, 'name' | 'body'>): string[] {
  if (typeof body !== 'object' || body === null) return [name];
  return Object.entries(body).flatMap(([key, inner]: [string, unknown]) =>
    fieldsOf({ name: Array.isArray(body) ? name : `${name}.${key}`, body: inner }),
  );
}

/** Whether the tables let a role use an entry point. Every role includes `inspect`. */
function mayUse(scopes: readonly string[], name: string): boolean {
  const row = routes[name] ?? commands[name];
  const needed = row ? [row.scope] : sqsActions[name as keyof typeof sqsActions];
  const has = (scope = '') => ['open', 'any', 'inspect', ...scopes].includes(scope);
  return has('admin') || has(narrowScopeOf(name)) || needed.every(has);
}

describe('the roles', () => {
  let receiver: Receiver;
  let s3: S3StandIn;
  let program: ForeignProgram;
  let work: Awaited<ReturnType<typeof plantMarkers>>;
  let all: readonly EntryPoint[];
  let reads: readonly EntryPoint[];
  let documented: Map<string, Record<string, unknown>>;

  beforeAll(async () => {
    receiver = await Receiver.listen();
    s3 = await S3StandIn.start();
    program = await ForeignProgram.start(millrace().installation);
    work = await plantMarkers(millrace(), receiver, s3);
    const { messageId } = work;
    const ids = { messageId, jobId: messageId, correlationId: messageId };
    all = entryPoints(millrace, () => program, ids, {
      'GET /v1/topics/{topic}/events': { query: '?from=earliest' },
      'GET /v1/activity/attempts': { query: `?tenant=${work.tenant}` },
      'POST /v1/topics/{topic}/try-filter': { json: { transform: { omit: ['note'] } } },
    }).map((point) => (point.name === TIMELINE ? { ...point, visit: visitTimeline } : point));
    reads = all.filter(({ name }) => [...openedBy.inspect, ...openedBy.browse].includes(name));
    const { paths } = await millrace().must<{ paths: Record<string, object> }>(
      'GET',
      '/openapi.json',
    );
    documented = new Map(
      Object.entries(paths).flatMap(([path, methods]) =>
        Object.entries(methods).map(([method, route]) => [
          `${method.toUpperCase()} ${path}`,
          route,
        ]),
      ),
    );
  });
  afterAll(() => Promise.all([program.stop(), receiver.close(), s3.stop()]));

  const withScopes = async (...scopes: Scope[]) =>
    millrace().as(await millrace().createKey({ scopes }));

  /** A request searches for a second. If that is not enough, it has only a cursor to go on with. */
  async function visitTimeline(key: string): Promise<Omit<Visit, 'name'>> {
    let query = '';
    const ask = async () => {
      const path = `/v1/timelines/${work.messageId}${query}`;
      const { body } = await millrace().call('GET', path, { key });
      query = `?cursor=${String(body['nextCursor'])}`;
      return body;
    };
    const page = await eventually(ask, ({ complete }) => complete !== false);
    return { body: page, code: page['code'] as string | undefined };
  }

  /** Plain reads run side by side. Each search and each change runs alone, in the table's order. */
  async function walk(rights: object, points = reads, targets = work.targets): Promise<Visit[]> {
    const key = await millrace().createKey({ ...rights });
    const fewAtOnce = pLimit(4);
    const visits: Promise<Visit>[] = [];
    for (const { name, limit, visit } of points) {
      const isRead = name.startsWith('GET ') || narrowScopeOf(name) === 'inspect';
      const isAlone = !isRead || SEARCHES.test(name);
      const differsByKind = /subscription|batch-jobs/.test(name) && limit !== 'list';
      for (const target of differsByKind ? targets : targets.slice(0, 1)) {
        if (isAlone) await Promise.all(visits);
        visits.push(fewAtOnce(async () => ({ name, ...(await visit(key, target)) })));
        if (isAlone) await visits.at(-1);
      }
    }
    return Promise.all(visits);
  }

  const walks = new Map<string, Promise<Visit[]>>();

  /** One walk for all cases with these scopes. Only for those before the entities change. */
  function sharedWalk(...scopes: string[]): Promise<Visit[]> {
    if (!walks.has(scopes.join())) walks.set(scopes.join(), walk({ scopes }));
    return walks.get(scopes.join())!;
  }

  async function walkSqs(scopes: readonly Scope[]): Promise<Visit[]> {
    const key = await millrace().must<SqsCredentials>('POST', '/v1/keys', {
      json: { scopes, sqs: true },
    });
    const client = sqsClient(millrace().installation.url('POST', '/'), key);
    const visits: Visit[] = [];
    for (const name of Object.keys(sqsActions))
      visits.push(
        await callAction(client, name, work.queue).then(
          (body) => ({ name, body, code: undefined }),
          ({ name: code, message }: Error) => ({
            name,
            body: message,
            code: code === 'AccessDenied' ? DENIED : code,
          }),
        ),
      );
    client.destroy();
    return visits;
  }

  /** Uses every entry point, and expects a refusal exactly where the tables have one. */
  async function walkAll(role: keyof typeof ROLES): Promise<Visit[]> {
    const scopes = ROLES[role];
    const visits = [...(await walk({ scopes }, all)), ...(await walkSqs(scopes))];
    const ofPortal = visits.filter(({ name }) => routes[name]?.scope === 'portal');
    const others = visits.filter((visit) => !ofPortal.includes(visit));
    expect(succeeded(ofPortal)).toEqual([]);
    expect(others.filter(({ name, code }) => mayUse(scopes, name) === (code === DENIED))).toEqual(
      [],
    );
    expect(visits.filter(({ code }) => /internal/i.test(code ?? ''))).toEqual([]);
    return visits;
  }

  it('have a decision for every route, command and action', () => {
    const decided = Object.values(openedBy).flat();
    const actions = Object.entries(sqsActions).flatMap(([name, scopes]) =>
      scopes.length > 0 ? [name] : [],
    );
    const needsOne = (name: string) =>
      !['open', 'admin', 'portal'].includes((routes[name] ?? commands[name])?.scope ?? '');
    const names = new Set([...documented.keys(), ...namesOf(all), ...actions]);
    expect([...names].filter(needsOne).toSorted()).toEqual(decided.toSorted());
    for (const [name, route] of documented)
      expect([name, route['x-narrow-scope']]).toEqual([name, narrowScopeOf(name)]);
  });

  // The admin comes last, because the next case compares that walk with a new one.
  it.each(['developer', 'admin'] as const)(
    'show %s every marker but the credentials',
    async (role) => {
      const secret = all.filter(({ name }) => name.endsWith('/secret'));
      const visits = [
        ...(await walk({ scopes: ROLES[role] }, secret)),
        ...(await sharedWalk(...ROLES[role])),
      ];
      expect(markersIn(visits)).toEqual([...kinds.payloads, ...kinds.texts, ...kinds.settings]);
      expect(JSON.stringify(visits)).not.toContain(HIDDEN);
    },
  );

  it('show support all that happened, but no secret or URL', async () => {
    const ofAdmin = await sharedWalk(...ROLES.admin);
    const visits = await walk({ scopes: ROLES.support });
    // A field that no schema declares escapes test/architecture/decided-fields.test.ts.
    const shown = new Set(visits.flatMap(fieldsOf));
    const lacking = ofAdmin.flatMap(fieldsOf).filter((field) => !shown.has(field));
    // Only for an admin does Millrace ask Kafka about members, and say what Kafka has left out.
    const fromKafka = /\/activity\/groups[^.]*\.(kafka\.|omissions)/;
    expect(lacking.filter((field) => !fromKafka.test(field))).toEqual([]);
    expect(succeeded(visits)).toEqual(namesOf(reads));
    expect(leaks(visits).toSorted()).toEqual(leaks(ofAdmin, kinds.settings).toSorted());
  });

  it("hide as much from a tenant's key", async () => {
    const { tenant } = work;
    expect(leaks(await walk({ scopes: ROLES.viewer, tenant }))).toEqual([]);
    const shown = [...kinds.payloads, ...kinds.texts].filter(
      (kind) => kind !== 'stack' && kind !== 'record',
    );
    expect(markersIn(await walk({ scopes: ROLES.support, tenant }))).toEqual(shown);
  });

  it.each([{ tenant: 'stranger' }, { topics: ['none'] }, { subscriptions: ['none'] }])(
    'keep support within %j',
    async (limit) => {
      const actions = all.filter(({ name }) => narrowScopeOf(name) === 'operate');
      const rights = { scopes: ROLES.support, ...limit };
      const visits = await walk(rights);
      // The event types of an open topic are for all tenants.
      expect(leaks(visits, 'tenant' in limit ? ['example'] : [])).toEqual([]);
      expect(
        JSON.stringify(visits.filter(({ code, name }) => !code && !name.includes('timelines'))),
      ).not.toContain(work.messageId);
      expect(succeeded(await walk(rights, actions))).toEqual([]);
    },
  );

  it.each(['publish', 'read', 'consume', 'manage'])(
    'add no kind of marker to %s with inspect, and take none away',
    async (scope) => {
      const alone = await sharedWalk(scope);
      const mixed = await walk({ scopes: [scope, 'inspect'] });
      expect(leaks(mixed, markersIn(alone))).toEqual([]);
      expect(leaks(mixed)).toEqual(expect.arrayContaining(leaks(alone)));
    },
  );

  it('let only browse search payloads, or stream them', async () => {
    const [operator, support] = [await withScopes('operate'), await withScopes(...ROLES.support)];
    const search = (filter: object) => {
      const query = `filter=${encodeURIComponent(JSON.stringify(filter))}`;
      return [
        ['GET', `/v1/events?${query}`, {}],
        ['GET', `${work.path}/events?from=earliest&${query}`, {}],
        [
          'POST',
          `/v1/subscriptions/${work.queue}/retry`,
          { json: { state: 'dead', filter, dryRun: true } },
        ],
      ] as const;
    };
    const stream = `${work.path}/events?from=earliest&to=latest`;
    for (const [method, path, options] of [
      ...search({ not: { any: [{ data: { prefix: { note: 'p' } } }] } }),
      ...search({ prefix: { own: 'p' } }),
      ['GET', '/v1/events?q=planted', {}],
      ['GET', stream, { headers: { accept: 'text/event-stream' } }],
    ] as const) {
      expect((await operator.call(method, path, options)).body).toMatchObject({ code: DENIED });
      await support.must(method, path, options);
    }
    for (const [method, path, options] of search({ exact: { type: 'asked' } }))
      await operator.must(method, path, options);
  });

  it("hide a redirect's target from read", async () => {
    const visits = await sharedWalk('read');
    expect(JSON.stringify(visits)).toContain('follow redirects');
    expect(leaks(visits)).toEqual([]);
  });

  it.each(['subscriptions', 'activity/subscriptions'])(
    'let only manage find a folder in %s',
    async (list) => {
      const path = `/v1/${list}?q=${mark('folder')}`;
      expect((await millrace().must('GET', path))['data']).toHaveLength(1);
      expect((await (await withScopes('browse')).must('GET', path))['data']).toEqual([]);
    },
  );

  it("hide a job's result among the deliveries of its event", async () => {
    const path = `${work.path}/events/0/1/deliveries`;
    expect(markersIn(await (await withScopes('browse')).must('GET', path))).toContain('result');
    expect(markersIn(await (await withScopes('inspect')).must('GET', path))).toEqual([]);
  });

  it('let a viewer read everywhere, see no marker, and change nothing', async () => {
    const state = () =>
      Promise.all(
        [
          `${work.path}/offsets`,
          `${work.path}/scheduled-events`,
          `/v1/queues/${work.queue}/jobs`,
          `/v1/batch-jobs/${work.job}/slices`,
          '/v1/schedules',
          '/v1/topics',
        ].map((path) => millrace().must('GET', path)),
      );
    const before = await state();
    const visits = await walkAll('viewer');
    const answered = visits.filter(({ name, code }) => !code && narrowScopeOf(name));
    expect(namesOf(answered)).toEqual(openedBy.inspect.toSorted());
    expect(leaks(visits)).toEqual([]);
    expect(new Set(errorTexts(answered))).toEqual(new Set([HIDDEN]));
    expect(await state()).toEqual(before);
  });

  // From here on, the cases change the entities.
  it('let operate resend only what the subscription has matched', async () => {
    const operator = await withScopes('operate');
    const late = await millrace().createWebhook(work.topic, { url: receiver.url });
    const resend = async (id: string, client = operator) => {
      const json = { events: [{ partition: 0, offset: 1 }] };
      return (await client.call('POST', `/v1/subscriptions/${id}/resend`, { json })).status;
    };
    expect(await resend(work.webhook)).toBe(202);
    for (const id of [work.filtered, late])
      expect([await resend(id), await resend(id, millrace())]).toEqual([404, 202]);
  });

  it("keep a field that a transform omits from a key that can't read the topic", async () => {
    const own = { start: 'earliest', transform: { omit: ['note'] } };
    const settings = { url: receiver.url, retry: { maxAttempts: 1 } };
    const webhook = await millrace().createWebhook(work.topic, settings, own);
    const queue = await millrace().createQueue(work.topic, own);
    await untilPasses(async () =>
      expect(await millrace().text(`/v1/subscriptions/${webhook}/dead-letters`)).toContain(
        work.messageId,
      ),
    );
    const rights = { scopes: ROLES.support, subscriptions: [webhook, queue, work.queue] };
    const visits = await walk(rights, reads, [{ ...work.targets[0]!, webhook, queue }]);
    expect(markersIn(visits)).toEqual(expect.arrayContaining(['extension']));
    expect(markersIn(visits)).not.toContain('payload');

    const limited = millrace().as(await millrace().createKey(rights));
    const onData = { data: { prefix: { note: 'p' } } };
    const retry = async (client: typeof limited, id: string, filter: object, dryRun = true) => {
      const json = { state: 'dead', filter, dryRun };
      return (await client.call('POST', `/v1/subscriptions/${id}/retry`, { json })).status;
    };
    expect(await retry(limited, webhook, onData)).toBe(403);
    expect(await retry(limited, webhook, onData, false)).toBe(403);
    expect(await retry(limited, webhook, { prefix: { own: 'p' } })).toBe(200);
    expect(await retry(limited, work.queue, onData)).toBe(200);
    expect(await retry(await withScopes(...ROLES.support), webhook, onData)).toBe(200);
  });

  it('let operate retry a failed scheduled event, but move no other', async () => {
    const operator = await withScopes('operate');
    const topic = `/v1/topics/${await millrace().createTopic()}`;
    const [list, now] = [`${topic}/scheduled-events`, { json: { delaySeconds: 0 } }];
    await millrace().must('POST', `${list}?delaySeconds=86400&id=a`, { json: 1 });
    expect((await operator.call('PATCH', `${list}/a`, now)).body).toMatchObject({ code: DENIED });
    await millrace().must('PUT', topic, { json: { requireTenant: true, force: true } });
    await untilPasses(() =>
      expect(millrace().must('POST', `${list}?delaySeconds=86400`, { json: 1 })).rejects.toThrow(
        'TENANT_REQUIRED',
      ),
    );
    await millrace().must('PATCH', `${list}/a`, now);
    for (const path of [list, `${list}/a`])
      await untilPasses(async () =>
        expect(errorTexts(await operator.must('GET', path))).toEqual([HIDDEN]),
      );
    await operator.must('PATCH', `${list}/a`, now);
  });

  it('let support repair, and mark each route that shows it a payload', async () => {
    // Only an unfinished job can be cancelled.
    const cancel = 'POST /v1/queues/{id}/jobs/{jobId}/cancel';
    const visits = await walkAll('support');
    const support = await withScopes(...ROLES.support);
    const body = await support.must('POST', `/v1/queues/${work.queue}/jobs/waiting/cancel`);
    visits.push({ name: cancel, body, code: undefined });
    expect(leaks(visits, [...kinds.payloads, ...kinds.texts])).toEqual([]);
    const marked = [...documented].flatMap(([name, route]) =>
      route['x-shows-payloads'] && route['x-narrow-scope'] ? [name] : [],
    );
    expect(namesOf(visits.filter((visit) => leaks([visit], kinds.texts).length > 0))).toEqual(
      marked.toSorted(),
    );
  });

  it('show operate alone no marker, also in the responses to its actions', async () => {
    expect(leaks(await walkAll('operator'))).toEqual([]);
    const cancel = `/v1/queues/${work.queue}/jobs/waiting/cancel`;
    expect(markersIn(await (await withScopes('operate')).must('POST', cancel))).toEqual([]);
  });

  it.each(['developer', 'admin'] as const)('refuse %s only what the tables say', async (role) => {
    expect(
      leaks(await walkAll(role), [...kinds.payloads, ...kinds.texts, ...kinds.settings]),
    ).toEqual([]);
  });
});
