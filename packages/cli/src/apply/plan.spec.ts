import type { Rejection, State } from './change.js';
import type { Definitions } from './definitions.js';
import { plan, withRejections, type Permissions } from './plan.js';

const topic = (name: string, more = {}) => ({
  name,
  etag: `"${name}"`,
  status: 'active',
  managed: true,
  partitions: 4,
  replicationFactor: 1,
  retentionSeconds: 600,
  ...more,
});
const subscription = (id: string, more = {}) => ({
  id,
  etag: `"${id}"`,
  topic: 'orders',
  tenant: null,
  allTenants: false,
  raw: false,
  transform: null,
  status: 'active',
  queue: { leaseSeconds: 30, delaySeconds: 0 },
  ...more,
});
const jobs = { topic: 'orders', kind: 'queue' } as const;

interface Present {
  readonly tenants?: { id: string }[];
  readonly topics?: ReturnType<typeof topic>[];
  readonly subscriptions?: ReturnType<typeof subscription>[];
  readonly schedules?: { id: string }[];
  readonly sources?: { id: string }[];
  readonly schemas?: object[];
  readonly awaitedTopics?: string[];
  readonly rehearsals?: Record<string, object>;
  /** By the kind of the rejected changes. */
  readonly rejections?: Record<string, Partial<Rejection>>;
}

function planned(file: Definitions, present: Present, may: Permissions = {}) {
  const { topics = [topic('orders')], subscriptions, schemas = [], rehearsals = {} } = present;
  const dependents = (views: { id: string }[] = []) => ({
    present: new Map(views.map((each) => [each.id, each])),
    rehearsals: new Map(Object.entries(rehearsals)),
    ofSurplusTopics: views,
  });
  const state = {
    tenants: dependents(present.tenants).present,
    topics: new Map(topics.map((each) => [each.name, each])),
    subscriptions: dependents(subscriptions),
    schedules: dependents(present.schedules),
    sources: dependents(present.sources),
    schemas,
    awaitedTopics: present.awaitedTopics ?? [],
  } as unknown as State;
  const untried = plan(file, state, may);
  const rejections = untried.changes.flatMap((change) => {
    const rejection = present.rejections?.[change.kind];
    return rejection ? [[change, rejection as Rejection] as const] : [];
  });
  const { changes, refusals, notes } = withRejections(untried, new Map(rejections));
  const steps = changes.map(({ action, kind, name }) => `${action} ${kind} ${name}`);
  return { changes, steps, notes, refused: refusals.map(({ message }) => message).join('\n') };
}

describe('the plan', () => {
  it('is empty if only defaults, the order of members and the status differ', () => {
    const file = {
      topics: { orders: { partitions: 4, schemas: { a: { schema: { x: 1, y: 2 } } } } },
      subscriptions: { jobs },
    };
    const present = {
      schemas: [{ topic: 'orders', type: 'a', compatibility: 'FULL', schema: { y: 2, x: 1 } }],
      subscriptions: [subscription('jobs', { status: 'paused', health: { state: 'paused' } })],
      rehearsals: { jobs: { result: subscription('jobs', { etag: undefined }) } },
    };
    expect(planned(file, present)).toEqual({ changes: [], steps: [], notes: [], refused: '' });
  });

  it('changes only the fields of an event type that the file has', () => {
    const schemas = [{ topic: 'orders', type: 'a', schema: true, description: '', examples: [1] }];
    const file = { topics: { orders: { schemas: { a: { description: 'New.', examples: [1] } } } } };
    expect(planned(file, { schemas }).changes).toMatchObject([
      { action: 'update', differences: [{ field: 'description', from: '', to: 'New.' }] },
    ]);
  });

  it('shows a field that returns to its default, and carries the ETag', () => {
    const present = {
      subscriptions: [subscription('jobs', { queue: { leaseSeconds: 9, delaySeconds: 0 } })],
      rehearsals: { jobs: { result: subscription('jobs') } },
    };
    expect(planned({ subscriptions: { jobs } }, present).changes).toMatchObject([
      { etag: '"jobs"', differences: [{ field: 'queue.leaseSeconds', from: 9, to: 30 }] },
    ]);
  });

  it.each([
    [{ webhook: { url: 'u', headers: { a: 'b' } } }],
    [{ webhook: { url: 'u', oauth2: { clientSecret: 'b' } } }],
    [{ webhook: { url: 'u', clientCertificate: { key: 'b' } } }],
    [{ batch: { files: { s3: { secretAccessKey: 'b' } } } }],
  ])('sends hidden values again: %j', (more) => {
    const present = {
      subscriptions: [subscription('s')],
      rehearsals: { s: { result: subscription('s') } },
    };
    expect(planned({ subscriptions: { s: { ...jobs, ...more } } }, present).steps).toEqual([
      'resend subscription s',
    ]);
  });

  it('has schemas before their checks, and ends with what loses data', () => {
    const schemas = { a: { schema: true } };
    const file = {
      owns: { topics: ['*'], subscriptions: ['*'] },
      topics: {
        short: { retentionSeconds: 60 },
        fresh: { schemas },
        orders: { retentionSeconds: -1, schemas },
      },
      subscriptions: { jobs: { ...jobs, topic: 'fresh' } },
    };
    const present = {
      topics: ['old', 'orders', 'short'].map((name) => topic(name)),
      subscriptions: [subscription('gone', { topic: 'old' })],
      rehearsals: { jobs: { code: 'CATALOG.TOPIC_NOT_FOUND' } },
    };
    expect(planned(file, present, { prune: true, withEvents: true })).toMatchObject({
      refused: '',
      steps: [
        'create schema orders',
        'create topic fresh',
        'update topic orders',
        'create schema fresh',
        'create subscription jobs',
        'delete subscription gone',
        'update topic short',
        'delete topic old',
      ],
    });
  });

  it('refuses a topic that was deleted in Kafka', () => {
    const topics = [topic('orders', { status: 'missing' })];
    expect(planned({ topics: { orders: null } }, { topics }).refused).toContain('deleted in Kafka');
  });

  it.each([
    ['topic', 'TOPICS.REORDER_NOT_ALLOWED', /^topics.orders: .*--allow-reorder/],
    ['topic', 'LOG.REQUEST_INVALID', /^topics.orders: No. \(LOG/],
    ['schema', 'SCHEMAS.INCOMPATIBLE', /^topics.orders.schemas.a: No./],
    ['schema', 'CATALOG.TOPIC_NOT_FOUND', /^topics.orders.schemas.a: No./],
  ])('refuses a %s whose dry run gets %s', (kind, code, sentence) => {
    const file = { topics: { orders: { partitions: 8, schemas: { a: { schema: true } } } } };
    const rejections = { [kind]: { code, message: 'No.' } };
    expect(planned(file, { rejections }).refused).toMatch(sentence);
  });

  it('accepts the schema of a topic that it creates', () => {
    const file = { topics: { fresh: { schemas: { a: { schema: true } } } } };
    const rejections = { schema: { code: 'CATALOG.TOPIC_NOT_FOUND' } };
    expect(planned(file, { rejections }).refused).toBe('');
  });

  it.each([
    [60, ['jobs'], /^$/],
    [60, ['jobs', 'foreign'], /RETENTION_BELOW_DELAY/],
    [61, ['jobs'], /for 61 s, but its topic would keep events for only 60 s/],
  ])(
    'assesses a shorter retention with a new delay of %i s, and the queues %j',
    (delaySeconds, queues, refused) => {
      const code = 'TOPICS.RETENTION_BELOW_DELAY';
      const queue = { delaySeconds };
      const file = {
        topics: { orders: { retentionSeconds: 60 } },
        subscriptions: { jobs: { ...jobs, queue } },
      };
      const result = planned(file, {
        subscriptions: [subscription('jobs', { queue: { delaySeconds: 300 } })],
        rehearsals: { jobs: { result: subscription('jobs', { queue }) } },
        rejections: { topic: { code, queues } },
      });
      expect(result.refused).toMatch(refused);
      if (result.refused === '') expect(result.changes[1]).toMatchObject({ awaits: code });
    },
  );

  it.each([
    [{ allTenants: true }, ['jobs'], [], /^$/],
    [{ allTenants: true }, ['jobs', 'foreign'], [], /USED_WITHOUT_TENANT/],
    [{ allTenants: true }, ['jobs'], ['stripe'], /USED_WITHOUT_TENANT/],
    [{ name: 'Jobs' }, ['jobs'], [], /^subscriptions.jobs: The topic orders requires a tenant/],
  ])('assesses requireTenant with %j and the users %j, %j', (more, ids, sources, refused) => {
    const code = 'TOPICS.USED_WITHOUT_TENANT';
    const file = {
      topics: { orders: { requireTenant: true } },
      subscriptions: { jobs: { ...jobs, ...more } },
    };
    const result = planned(file, {
      subscriptions: [subscription('jobs')],
      rehearsals: { jobs: { result: subscription('jobs', more) } },
      rejections: { topic: { code, subscriptions: ids, sources } },
    });
    expect(result.refused).toMatch(refused);
    expect(result.steps).toEqual(['update subscription jobs', 'update topic orders']);
  });

  it('makes a subscription raw before its topic decodes', () => {
    const file: Definitions = {
      topics: { orders: { decode: 'registry' } },
      subscriptions: { jobs: { ...jobs, raw: true } },
    };
    const { steps } = planned(file, {
      topics: [topic('orders', { decode: 'none' })],
      subscriptions: [subscription('jobs')],
      rehearsals: { jobs: { result: subscription('jobs', { raw: true }) } },
    });
    expect(steps).toEqual(['update subscription jobs', 'update topic orders']);
  });

  it('ends requireTenant before a subscription loses allTenants', () => {
    const code = 'CATALOG.TENANT_REQUIRED';
    const file = { topics: { orders: { requireTenant: false } }, subscriptions: { jobs } };
    const { changes } = planned(file, {
      topics: [topic('orders', { requireTenant: true })],
      subscriptions: [subscription('jobs', { allTenants: true })],
      rehearsals: { jobs: { code } },
    });
    expect(changes).toMatchObject([{ kind: 'topic' }, { action: 'update', awaits: code }]);
  });

  it('refuses a queue that waits longer than its new topic keeps events', () => {
    const file = {
      topics: { orders: { retentionSeconds: 60 } },
      subscriptions: { jobs: { ...jobs, queue: { retry: { backoffSeconds: [90] } } } },
    };
    const rehearsals = { jobs: { code: 'CATALOG.TOPIC_NOT_FOUND' } };
    expect(planned(file, { topics: [], rehearsals }).refused).toContain('for 90 s');
  });

  it.each([
    ['failed', true],
    ['other', false],
  ])(
    'with the new topic %s, accepts a queue that lacks its dead-letter topic: %s',
    (name, accepts) => {
      const file = {
        topics: { [name]: {} },
        subscriptions: { jobs: { ...jobs, queue: { deadLetterTopic: 'failed' } } },
      };
      const rehearsals = { jobs: { code: 'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_MISSING' } };
      expect(planned(file, { rehearsals }).refused === '').toBe(accepts);
    },
  );

  it.each<[string[] | 'portal', string]>([
    [['orders', 'parcels'], 'CATALOG.TOPIC_NOT_FOUND'],
    ['portal', 'SUBSCRIPTIONS.PORTAL_EMPTY'],
  ])('accepts a webhook on %j if the file creates what it lacks', (topics, code) => {
    const subscriptions = { hook: { kind: 'webhook', topics } } as const;
    const state = { rehearsals: { hook: { code } } };
    expect(planned({ topics: { parcels: { portal: true } }, subscriptions }, state).refused).toBe(
      '',
    );
    expect(planned({ topics: { other: {} }, subscriptions }, state).refused).toContain(code);
  });

  it('adds partitions once that is allowed', () => {
    expect(
      planned({ topics: { orders: { partitions: 8 } } }, {}, { allowReorder: true }),
    ).toMatchObject({
      refused: '',
      changes: [{ body: { partitions: 8, allowReorder: true } }],
    });
  });

  it.each([
    ['SUBSCRIPTIONS.FIELD_IMMUTABLE', -1, false],
    ['CATALOG.TOPIC_NOT_FOUND', -1, false],
    ['QUEUES.DELAY_INVALID', 899, false],
    ['QUEUES.DELAY_INVALID', 900, true],
  ])(
    'after %s, with a new retention of %i, changes the subscription: %s',
    (code, retentionSeconds, changes) => {
      const file = {
        topics: { orders: { retentionSeconds } },
        subscriptions: { jobs: { ...jobs, queue: { delaySeconds: 900 } } },
      };
      const { steps, refused } = planned(file, {
        subscriptions: [subscription('jobs')],
        rehearsals: { jobs: { code } },
      });
      expect(steps).toEqual([
        'update topic orders',
        ...(changes ? ['update subscription jobs'] : []),
      ]);
      expect(refused.includes(code)).toBe(!changes);
    },
  );
});

describe('the plan of tenants', () => {
  const limits = { endpoints: 1, eventsPerSecond: null };
  const tenants = [{ id: 'acme', status: 'active', name: null, metadata: {}, limits }];

  it('refuses a deleted tenant, also if no field differs', () => {
    const deleted = [{ ...tenants[0]!, status: 'deleted' }];
    const { refused } = planned({ tenants: { acme: { limits } } }, { tenants: deleted });
    expect(refused).toContain('It is deleted');
  });

  it.each([
    [1, [], /TOO_MANY_ENDPOINTS/],
    [0, ['update tenant acme'], /TOO_MANY_ENDPOINTS/],
    [2, ['update tenant acme', 'create subscription hook'], /^$/],
    [null, ['update tenant acme', 'create subscription hook'], /^$/],
  ])('makes room for an endpoint only with a higher limit: %s', (endpoints, steps, refused) => {
    const file: Definitions = {
      tenants: { acme: { limits: { endpoints } } },
      subscriptions: { hook: { topic: 'orders', kind: 'webhook', tenant: 'acme' } },
    };
    const rehearsals = { hook: { code: 'SUBSCRIPTIONS.TOO_MANY_ENDPOINTS', message: '' } };
    expect(planned(file, { tenants, rehearsals })).toMatchObject({
      steps,
      refused: expect.stringMatching(refused),
    });
  });
});

describe('the plan of schedules and sources', () => {
  const daily = { topic: 'orders', cron: '0 9 * * *', event: {} };
  const stripe = { topic: 'orders', provider: 'stripe' } as const;
  const view = (id: string, more: object) => ({ id, etag: `"${id}"`, tenant: null, ...more });

  it('ignores runs, health and a pause, and sends secrets again', () => {
    const file = {
      schedules: { daily },
      sources: { kept: stripe, sent: { ...stripe, secrets: ['s'] } },
    };
    const source = (id: string, lastAcceptedAt: string) =>
      view(id, { ...stripe, secretCount: 1, lastAcceptedAt });
    const { steps } = planned(file, {
      schedules: [view('daily', { ...daily, status: 'paused', nextRuns: [], lastRun: null })],
      sources: [source('kept', 'then'), source('sent', 'then')],
      rehearsals: {
        daily: { result: view('daily', { ...daily, nextRuns: ['soon'], lastRun: {} }) },
        kept: { result: source('kept', 'now') },
        sent: { result: source('sent', 'now') },
      },
    });
    expect(steps).toEqual(['resend source sent']);
  });

  it('shows that a source loses its secrets', () => {
    const { changes } = planned(
      { sources: { s: { ...stripe, secrets: [] } } },
      {
        sources: [view('s', { ...stripe, secretCount: 2 })],
        rehearsals: { s: { result: view('s', { ...stripe, secretCount: 0 }) } },
      },
    );
    expect(changes).toMatchObject([{ differences: [{ field: 'secretCount', from: 2, to: 0 }] }]);
  });

  it('begins to publish after the subscriptions exist, and stops before they go', () => {
    const missing = { code: 'CATALOG.TOPIC_NOT_FOUND' };
    const file = {
      owns: { subscriptions: ['*'], schedules: ['*'] },
      topics: { orders: null },
      schedules: { daily },
      subscriptions: { jobs },
    };
    const present = {
      topics: [],
      subscriptions: [subscription('old')],
      schedules: [view('gone', daily), view('theirs', { ...daily, tenant: 'acme' })],
      rehearsals: { jobs: missing, daily: missing },
    };
    expect(planned(file, present, { prune: true }).steps).toEqual([
      'create topic orders',
      'create subscription jobs',
      'create schedule daily',
      'delete schedule gone',
      'delete subscription old',
    ]);
  });

  it.each([
    ['INGEST.SCHEMA_MISMATCH', { a: { schema: true } }, /^$/],
    ['INGEST.SCHEMA_MISMATCH', {}, /^schedules.daily: No./],
    ['CATALOG.TOPIC_NOT_FOUND', { a: { schema: true } }, /^schedules.daily: No./],
  ])('assesses a schedule that gets %s, with the new schemas %j', (code, schemas, refused) => {
    const file = { topics: { orders: { schemas } }, schedules: { daily } };
    expect(planned(file, { rehearsals: { daily: { code, message: 'No.' } } }).refused).toMatch(
      refused,
    );
  });

  it.each([
    [
      'a source that the file does not own',
      { sources: [view('s', { topic: 'old' })] },
      /the source s stays/,
    ],
    [
      "a tenant's schedule of the same id",
      { schedules: [view('daily', { topic: 'old', tenant: 'a' })] },
      /the schedule daily stays/,
    ],
    ['a schedule that moves away', { schedules: [view('daily', { topic: 'old' })] }, /^$/],
  ])('assesses the deletion of the topic of %s', (_, users, refused) => {
    const file = { owns: { topics: ['*'] }, topics: { orders: null }, schedules: { daily } };
    const present = {
      ...users,
      topics: [topic('orders'), topic('old')],
      rehearsals: { daily: { result: view('daily', daily) } },
    };
    expect(planned(file, present, { prune: true, withEvents: true }).refused).toMatch(refused);
  });
});

describe('the plan of --prune', () => {
  const prune = { prune: true, withEvents: true };
  const file = {
    owns: { topics: ['*'], subscriptions: ['shop-*', 'a'] },
    topics: { orders: null },
    subscriptions: {},
  };
  const present = {
    topics: [
      topic('orders'),
      topic('millrace-notifications'),
      topic('constructor', { managed: false }),
    ],
    subscriptions: [
      ...['shop-mail', 'a', 'ab', 'my-shop-mail'].map((id) => subscription(id)),
      subscription('shop-acme', { tenant: 'acme' }),
    ],
  };

  it("spares other names, tenants' subscriptions and Millrace's topic", () => {
    expect(planned(file, present, { prune: true })).toMatchObject({
      refused: '',
      steps: ['delete subscription shop-mail', 'delete subscription a', 'delete topic constructor'],
      changes: [{ etag: '"shop-mail"' }, {}, { withEvents: false }],
    });
  });

  it('is only a note without the option', () => {
    const { steps, notes } = planned(file, present);
    expect([steps, notes.length]).toEqual([[], 3]);
  });

  it.each([
    [{ owns: undefined }, 'only what the file owns'],
    [{ topics: {} }, 'defines nothing'],
    [{ subscriptions: undefined }, 'no such section'],
    [{ topics: { other: null } }, 'the subscription ab stays'],
  ])('is refused for a file with %j', (more, reason) => {
    expect(planned({ ...file, ...more }, present, prune).refused).toContain(reason);
  });

  it('needs a confirmation to delete events', () => {
    const topics = [topic('orders'), topic('old')];
    expect(planned(file, { topics }, { prune: true }).refused).toContain('--with-events');
  });

  it.each([true, false])('needs another one for scheduled events; managed: %s', (managed) => {
    const awaited = {
      topics: [topic('orders'), topic('old', { managed })],
      awaitedTopics: ['old'],
    };
    expect(planned(file, awaited, prune).refused).toMatch(/topic old.*--force/);
    expect(planned(file, awaited, { ...prune, force: true }).refused).toBe('');
  });
});
