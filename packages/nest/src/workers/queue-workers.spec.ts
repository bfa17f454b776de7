import {
  Millrace,
  SnoozeMessage,
  type BatchContext,
  type Queue,
  type QueueMessage,
  type WorkContext,
} from '@millrace/client';
import {
  Inject,
  Injectable,
  Module,
  Scope,
  type ModuleMetadata,
  type Provider,
} from '@nestjs/common';
import { REQUEST } from '@nestjs/core';
import { Test, type TestingModule } from '@nestjs/testing';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import {
  InjectQueue,
  MillraceModule,
  MillraceOutbox,
  MillraceOutboxModule,
  OnWorkerError,
  QueueWorker,
  QueueWorkers,
  type MillraceModuleOptions,
  type QueueWorkerOptions,
} from '../index.js';
import { FakeMillrace, LogLines, refusal, until } from '../testing/fake-millrace.js';

let server: FakeMillrace;
let log: LogLines;
let steps: string[];
let app: TestingModule | undefined;

beforeEach(() => {
  [server, log, steps, app] = [new FakeMillrace(), new LogLines(), [], undefined];
});
afterEach(() => app?.close());

@Injectable()
class Payments {
  @QueueWorker('payments')
  pay({ messageId }: QueueMessage): void {
    if (messageId === 'bad') throw new Error('No funds.');
    steps.push(`${this.constructor.name} ${messageId}`);
  }
}

async function start(
  providers: Provider[],
  options: MillraceModuleOptions = {},
  imports: ModuleMetadata['imports'] = [],
): Promise<TestingModule> {
  const useFactory = () => ({ fetch: server.fetch, startCheckSeconds: 600, ...options });
  const all = [MillraceModule.forRootAsync({ useFactory }), ...imports];
  const built = await Test.createTestingModule({ imports: all, providers })
    .setLogger(log)
    .compile();
  return (app = await built.init());
}

/** An empty database, which passes the check of `setup`. */
const rowsFor = (sql: string) => (sql.endsWith('AS text') ? [{ text: 'caa' }] : []);

/** A data source that notes when it opens, when its relay leaves, and when it closes. */
@Injectable()
class Database {
  async query(sql: string): Promise<unknown[]> {
    if (sql.startsWith('DELETE') && steps.length > 0) steps.push('relay stopped');
    return rowsFor(sql);
  }
  onApplicationBootstrap = async () => void steps.push(await nextTurn('database open'));
  onModuleDestroy = () => void steps.push('database closed');
}

@Module({})
class DatabaseModule {}

const withOutbox = () => [
  { module: DatabaseModule, global: true, providers: [Database], exports: [Database] },
  MillraceOutboxModule.forRoot({ dataSource: Database }),
];

describe('@OnWorkerError', () => {
  @Injectable()
  class Alerts {
    constructor(private readonly millrace: Millrace) {}
    @OnWorkerError('payments')
    async alert(error: Error, { messageId }: QueueMessage): Promise<void> {
      steps.push(`${messageId}: ${error.message} ${this.millrace instanceof Millrace}`);
      throw new Error('No pager.');
    }
  }

  it('gets failures with its services at hand, and stops no worker if it fails itself', async () => {
    server.waiting.push('bad', 'good');
    await start([Payments, Alerts]);
    await until(() => server.acked.includes('good'));

    expect(steps.toSorted()).toEqual(['Payments good', 'bad: No funds. true']);
    expect(log.lines).toContainEqual(expect.stringMatching(/Alerts.alert failed at bad.*No pager/));
  });

  it('fails the start without its worker', async () => {
    await expect(start([Alerts])).rejects.toThrow('Alerts.alert would never run');
  });
});

describe('@QueueWorker', () => {
  it('starts after all modules, and drains before any closes, even its own', async () => {
    let finish!: () => void;
    @Injectable()
    class Slow {
      constructor(private readonly millrace: Millrace) {}
      @QueueWorker('payments')
      async pay(): Promise<void> {
        steps.push('began');
        await new Promise<void>((resolve) => (finish = resolve));
        await this.millrace.request('GET', '/v1/queues/{id}/peek', { params: { id: 'other' } });
        steps.push('finished');
      }
      onApplicationBootstrap = async () => void steps.push(await nextTurn('own start'));
      onModuleDestroy = () => void steps.push(`own end after ${server.requests.at(-1)}`);
    }
    server.waiting.push('1', '2');
    const started = await start([Slow], {}, withOutbox());
    await until(() => finish);

    const closing = started.close();
    app = undefined;
    await nextTurn();
    finish();
    await closing;

    expect(steps).toEqual([
      'database open',
      'own start',
      'began',
      'finished',
      // Events and reminders each have a lease to give up.
      'relay stopped',
      'relay stopped',
      'own end after payments ack',
      'database closed',
    ]);
    expect(server.waiting).toEqual(['2']);
  });

  it('checks each of several queues, and tells the method its queue', async () => {
    @Injectable()
    class Mail {
      @QueueWorker([
        { id: 'urgent', weight: 2 },
        { id: 'bulk', weight: 1 },
      ])
      send(_: QueueMessage, { queue }: { queue: string }): void {
        steps.push(queue);
      }
    }
    server.waiting.push(...'123456');
    (await start([Mail])).get(QueueWorkers).setConcurrency('bulk', 1);
    expect(server.requests.slice(0, 2)).toEqual(['urgent peek', 'bulk peek']);
    await until(() => server.acked.length === 6);
    expect(new Set(steps)).toEqual(new Set(['urgent', 'bulk']));
  });

  it('acknowledges a backlog with its receives', async () => {
    server.waiting.push('1', '2', '3');
    await start([Payments]);
    await until(() => server.acked.includes('3'));
    expect(server.acked).toEqual(['1', '2', '3']);
    expect(server.requests.filter((request) => request.endsWith(' ack')).length).toBeLessThan(3);
  });

  it('logs a failed message and returns it', async () => {
    server.waiting.push('bad');
    await start([Payments]);
    await until(() => server.requests.includes('payments nack'));
    expect(log.lines).toEqual([
      'error The worker Payments.pay of "payments" failed at bad: No funds.',
    ]);
  });

  it('runs once despite an alias or a second hook, and is inherited unless the subclass names a queue', async () => {
    class Heir extends Payments {}
    class Refunds extends Payments {
      @QueueWorker('refunds')
      override pay(): void {}
    }
    const started = await start([Heir, Refunds, { provide: 'alias', useExisting: Heir }]);
    await started.get(QueueWorkers).onApplicationBootstrap();
    const checks = server.requests.filter((request) => request.endsWith('peek'));
    expect(checks.sort()).toEqual(['payments peek', 'refunds peek']);
  });

  it('does not run with workers: false', async () => {
    await start([Payments], { workers: false });
    expect(server.requests).toEqual([]);
  });

  it('fails the start if Millrace refuses it', async () => {
    server.fault = refusal(401, 'AUTH.KEY_INVALID');
    await expect(start([Payments])).rejects.toMatchObject({
      code: 'AUTH.KEY_INVALID',
      message: 'The worker Payments.pay of "payments" cannot start: Refused. (AUTH.KEY_INVALID)',
    });
    expect(server.requests).toEqual(['payments peek']);
  });

  class Idle {
    @QueueWorker('payments', { concurrency: 0 })
    pay(): void {}
  }
  const perRequest = { provide: Payments, useClass: Payments, scope: Scope.REQUEST };
  const factory = { provide: Payments, useFactory: () => new Payments() };

  it('refuses two instances of one worker', async () => {
    await expect(start([factory, { ...factory, provide: 'second' }])).rejects.toThrow(
      'Payments.pay has two instances',
    );
  });

  it('counts a class that two modules list once', async () => {
    @Module({ providers: [Payments] })
    class Other {}
    await start([Payments], {}, [Other]);
    expect(server.requests.filter((each) => each === 'payments peek')).toHaveLength(1);
  });

  it('warns of a worker that a scoped factory hides behind another token', async () => {
    await start([{ ...factory, provide: 'payments', scope: Scope.REQUEST }]);
    expect(log.lines.join()).toContain('The workers of Payments do not run');
  });

  it.each([
    perRequest,
    { ...perRequest, scope: Scope.TRANSIENT },
    { ...factory, scope: Scope.REQUEST },
    { ...factory, scope: Scope.TRANSIENT },
    { ...factory, inject: [REQUEST] },
  ])('runs the scoped provider %#', async (provider) => {
    server.waiting.push('1');
    await start([provider]);
    await until(() => server.acked.length + log.lines.join().split('error').length > 1);
    expect(steps).toEqual(['Payments 1']);
  });

  it('gives each job a scope, with the message as its request', async () => {
    @Injectable({ scope: Scope.REQUEST })
    class Job {
      constructor(@Inject(REQUEST) readonly message: QueueMessage) {}
    }
    @Injectable()
    class Audit {
      constructor(readonly job: Job) {}
    }
    @Injectable()
    class Scoped {
      constructor(
        private readonly job: Job,
        private readonly audit: Audit,
      ) {}
      @QueueWorker('payments', { concurrency: 2 })
      async pay({ messageId }: QueueMessage) {
        await nextTurn();
        steps.push(`${messageId} ${this.job.message.messageId} ${this.audit.job === this.job}`);
      }
    }
    server.waiting.push('1', '2');
    await start([Job, Audit, Scoped]);
    await until(() => steps.length === 2);
    expect(steps.sort()).toEqual(['1 1 true', '2 2 true']);
  });

  function mail(
    first: QueueWorkerOptions,
    second: QueueWorkerOptions,
    queues: string | string[] = 'mail',
  ) {
    class Welcome {
      @QueueWorker('mail', first)
      send({ messageId }: QueueMessage) {
        steps.push(`Welcome ${messageId}`);
      }
    }
    class Goodbye {
      @QueueWorker(queues, second)
      send({ messageId }: QueueMessage) {
        steps.push(`Goodbye ${messageId}`);
      }
    }
    return [Welcome, Goodbye];
  }
  const [a, b] = [{ type: 'a' }, { type: 'b' }];
  const only = (exact: typeof a) => ({ topic: 'mail', filter: { exact } });

  it("routes by type, and warns of other types in Nest's log", async () => {
    server.waiting.push('b', 'x', 'a', 'c');
    await start(mail(a, { type: ['b', 'c'] }));
    await until(() => server.acked.includes('c'));
    expect(steps).toEqual(['Goodbye b', 'Welcome a', 'Goodbye c']);
    expect(server.acked).not.toContain('x');
    expect(log.lines).toContainEqual(expect.stringMatching(/^warn .*no handler for the type "x"/));
  });

  it.each<[string, Parameters<typeof mail>]>([
    ['its own `type`', [only(a), only(b)]],
    ['its own `type`', [a, a]],
    ['its own `type`', [a, {}]],
    ['stack both decorators', [{}, {}, ['mail', 'bulk']]],
    ['the same list of queues', [a, b, ['mail', 'bulk']]],
    ['differ in `filter`', [{ ...a, ...only(a) }, b]],
    ['differ in `timeoutSeconds`', [a, { ...b, timeoutSeconds: 1 }]],
    [
      'differ in `topic`',
      [
        { ...a, topic: 'x' },
        { ...b, topic: 'y' },
      ],
    ],
    [
      'differ in `concurrency`',
      [
        { ...a, concurrency: 1 },
        { ...b, concurrency: 2 },
      ],
    ],
    ['Set the type of Goodbye.send', [a, { type: undefined }]],
  ])('fails the start of contradicting decorators with "%s"', async (message, args) => {
    await expect(start(mail(...args))).rejects.toThrow(message);
    expect(server.requests).toEqual([]);
  });

  it('lets one method have a second worker for its urgent queue', async () => {
    class Twice {
      @QueueWorker(['urgent', 'bulk'], { concurrency: 4 })
      @QueueWorker('urgent', { concurrency: 1 })
      send(): void {}
    }
    await start([Twice]);
    expect(server.requests.filter((each) => each === 'urgent peek')).toHaveLength(2);
  });

  it('changes its concurrency before and after the start', async () => {
    @Injectable()
    class Slow {
      constructor(private readonly workers: QueueWorkers) {}
      onModuleInit = () => this.workers.setConcurrency('payments', 2);
      @QueueWorker('payments')
      async pay() {
        steps.push('began');
        await until(() => steps.length === 3);
      }
    }
    server.waiting.push(...'123');
    const workers = (await start([Slow])).get(QueueWorkers);
    await until(() => steps.length === 2);
    expect(() => workers.setConcurrency('other', 3)).toThrow('no worker');
    workers.setConcurrency('payments', 3);
    await until(() => server.acked.length === 3);
  });

  it.each<[string, Parameters<typeof start>]>([
    ['Set concurrency to 1', [[Idle]]],
    ['"apikey" is unknown', [[], { apikey: 'a' } as never]],
    ['Set workers to true or false', [[], { workers: 'false' as never }]],
    ['Import MillraceModule once', [[], {}, [MillraceModule.forRoot()]]],
  ])('fails the start with "%s"', async (message, args) => {
    await expect(start(...args)).rejects.toThrow(message);
  });

  it('lets the application start during an outage, and works afterwards', async () => {
    server.fault = refusal(503, 'SERVER.UNAVAILABLE');
    server.waiting.push('1');
    await start([Payments], { startCheckSeconds: 0.01 });
    expect(log.lines.join()).toContain('Payments.pay of "payments" waits for Millrace');
    server.fault = undefined;
    await until(() => steps.includes('Payments 1'));
  });

  it('reports a later refusal, and resumes when it ends', async () => {
    const workers = (await start([Payments])).get(QueueWorkers);
    server.fault = refusal(404, 'SUBSCRIPTIONS.NOT_FOUND');
    await until(() => workers.failures().length > 0);
    expect(workers.failures()).toMatchObject([{ queue: 'payments', error: { status: 404 } }]);
    expect(log.lines[0]).toMatch(/^error .* is down: .*SUBSCRIPTIONS.NOT_FOUND/);

    server.fault = undefined;
    server.waiting.push('1');
    await until(() => steps.includes('Payments 1'));
    expect(workers.failures()).toEqual([]);
  });

  it('creates its queue after an outage at the start, but not again after a deletion', async () => {
    class Creating {
      @QueueWorker('payments', { topic: 'orders', start: 'latest' })
      pay(): void {}
    }
    const created: object[] = [];
    const missing = refusal(404, 'SUBSCRIPTIONS.NOT_FOUND');
    const fetch = async (url: string, init: RequestInit) => {
      if (!url.includes('/subscriptions')) return server.fetch(url, init);
      if (url.endsWith('/subscriptions')) {
        created.push(JSON.parse(init.body as string));
        server.fault = undefined;
      }
      return server.fault?.() ?? Response.json(created[0]);
    };
    server.fault = refusal(503, 'SERVER.UNAVAILABLE');
    await start([Creating], { fetch, startCheckSeconds: 0.01 });
    server.fault = missing;
    await until(() => server.requests.includes('payments receive'));

    server.fault = missing;
    await until(() => log.lines.filter((line) => line.includes('is down')).length === 2);
    expect(created).toEqual([
      {
        id: 'payments',
        kind: 'queue',
        topic: 'orders',
        start: 'latest',
        queue: {},
      },
    ]);
  });

  it('creates a registered queue with its settings, which each injected handle has too', async () => {
    class Shop {
      constructor(@InjectQueue('payments') readonly payments: Queue) {}
    }
    const created: object[] = [];
    const fetch = async (url: string, init: RequestInit) => {
      if (!url.includes('/subscriptions')) return server.fetch(url, init);
      if (url.endsWith('/subscriptions')) created.push(JSON.parse(init.body as string));
      if (url.endsWith('/subscriptions')) server.fault = undefined;
      return server.fault?.() ?? Response.json(created[0]);
    };
    server.fault = refusal(404, 'SUBSCRIPTIONS.NOT_FOUND');
    await start([Payments, Shop], { fetch }, [
      MillraceModule.registerQueue('payments'),
      MillraceModule.registerQueue('payments', { topic: 'orders', leaseSeconds: 5 }),
    ]);

    const queue = { leaseSeconds: 5, resultSeconds: 3_600 };
    expect(created).toMatchObject([{ id: 'payments', topic: 'orders', queue }]);
    expect(app!.get(Shop).payments.topic).toBe('orders');
  });
});

describe('MillraceOutbox', () => {
  it("uses its data source's schema", async () => {
    const query = async (sql: string) => {
      steps.push(sql);
      return rowsFor(sql);
    };
    await MillraceOutbox.open(
      { query, options: { schema: 'shop' } } as never,
      new Millrace({ fetch: server.fetch }),
      {},
    );
    expect(steps.join()).toContain('CREATE TABLE "shop".millrace_outbox');
  });

  it.each([undefined, { isTransactionActive: false }])(
    'refuses a manager with the query runner %j',
    async (queryRunner) => {
      const outbox = (await start([], {}, withOutbox())).get(MillraceOutbox);
      const manager = { queryRunner, query: async () => [] };
      await expect(outbox.add(manager, 'orders', {})).rejects.toThrow('an open transaction');
    },
  );
});

describe('a job that only goes back', () => {
  @Injectable()
  class Imports {
    @QueueWorker('imports')
    async run({ id }: QueueMessage, { signal, stopping }: WorkContext): Promise<void> {
      steps.push(id);
      if (id === 'polls') throw new SnoozeMessage(5);
      const ask = () => sleep(600_000, undefined, { signal: stopping });
      if (id === 'wraps') await Promise.any([ask(), ask()]);
      await sleep(600_000, undefined, { signal });
    }

    @OnWorkerError('imports')
    failed(): void {
      steps.push('failed');
    }
  }

  it("is no failure, after a snooze or at the shutdown's deadline", async () => {
    server.waiting.push('polls', 'long');
    await start([Imports], { graceSeconds: 0 });
    await until(() => steps.includes('long'));
    await app!.close();
    expect(server.requests.filter((each) => each === 'imports release')).toHaveLength(2);
    expect([steps, log.lines]).toEqual([['polls', 'long'], []]);
  });

  it('is no failure if the stop is deep among the causes of its error', async () => {
    server.waiting.push('wraps');
    await start([Imports]);
    await until(() => steps.includes('wraps'));
    await app!.close();
    expect(server.requests).toContain('imports release');
    expect([steps, log.lines]).toEqual([['wraps'], []]);
  });
});

describe('@QueueWorker with batch', () => {
  it('gets lists of jobs, and its error hook the one that has failed', async () => {
    @Injectable()
    class Rows {
      @QueueWorker('rows', { batch: { maxSize: 4 } })
      insert(jobs: QueueMessage[], { fail }: BatchContext): void {
        steps.push(jobs.map(({ id }) => id).join());
        fail(jobs[1]!, new Error('No row.'));
      }
      @OnWorkerError('rows')
      note(error: Error, { id }: QueueMessage): void {
        steps.push(`${id}: ${error.message}`);
      }
    }
    server.waiting.push('a', 'b', 'c');
    await start([Rows]);
    await until(() => server.acked.length === 2);
    expect([steps, server.acked]).toEqual([
      ['a,b,c', 'b: No row.'],
      ['a', 'c'],
    ]);
  });

  it('refuses a type', async () => {
    @Injectable()
    class Rows {
      @QueueWorker('rows', { batch: {}, type: 'row' })
      insert(): void {}
    }
    await expect(start([Rows])).rejects.toThrow('one queue and no `type`');
  });
});
