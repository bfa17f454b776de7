import { Test, type TestingModule } from '@nestjs/testing';
import { startMillrace, type TestMillrace } from 'millrace/testing';
import { setTimeout as sleep } from 'node:timers/promises';

import { Admin } from '../src/admin.js';
import { AppModule } from '../src/app.module.js';
import { Backend } from '../src/backend.js';
import { Gallery } from '../src/gallery.js';

async function until(condition: () => unknown) {
  while (!(await condition())) await sleep(20, undefined, { ref: false });
}

describe('the gallery', () => {
  let millrace: TestMillrace;
  let app: TestingModule;
  let gallery: Gallery;
  let admin: Admin;
  let actions: string[] = [];

  const did = (verb: string) => actions.filter((action) => action.startsWith(verb));
  const backend: Backend = {
    async do(action) {
      actions.push(action);
      if (/broken|flaky from origin/.test(action)) throw new Error('No answer.');
      if (action.includes('together')) await until(() => did('fetch together').length === 3);
    },
  };

  beforeAll(async () => {
    millrace = await startMillrace();
    Object.assign(process.env, millrace.env);
    app = await Test.createTestingModule({ imports: [AppModule] })
      .overrideProvider(Backend)
      .useValue(backend)
      .compile();
    app.useLogger(false);
    await app.init();
    [gallery, admin] = [app.get(Gallery), app.get(Admin)];
    await millrace.client.schedules.pause('sweep');
  });
  beforeEach(async () => {
    await millrace.idle();
    actions = [];
  });
  afterAll(() => app.close().finally(() => millrace.stop()));

  it('makes one thumbnail for callers who wait together, and another later', async () => {
    await admin.pause();
    const asked = Promise.all([gallery.thumbnail('cat'), gallery.thumbnail('cat')]);
    await until(async () => (await admin.list({ state: 'waiting', key: 'cat' })).data.length > 0);
    await admin.resume();
    expect(await asked).toEqual(['small/cat', 'small/cat']);
    expect(did('resize')).toHaveLength(1);

    await gallery.thumbnail('cat');
    expect(did('resize')).toHaveLength(2);
  });

  it('continues an import at its row, and announces its end', async () => {
    await gallery.import(['cat', 'flaky']);
    await millrace.makeDue();
    await millrace.idle();
    expect(actions).toEqual([
      'fetch cat from origin',
      'fetch flaky from origin',
      'fetch flaky from mirror',
      'announce import',
    ]);
  });

  it('reports, lists and clears a failed job', async () => {
    await gallery.import(['broken']);
    await millrace.makeDue();
    await millrace.idle();
    expect(did('alert')).toEqual(['alert import: No answer.']);
    expect((await admin.list({ state: 'dead' })).data).toMatchObject([{ type: 'import' }]);

    await admin.clearFailed();
    await until(async () => (await admin.list({ state: 'dead' })).data.length === 0);
    expect(await admin.counts()).toMatchObject({ dead: 0 });
  });

  it('cancels and purges waiting jobs', async () => {
    await admin.pause();
    await gallery.import(['purged']);
    await admin.purge();
    await admin.untilEmpty();
    await admin.cancel(await gallery.import(['cancelled']));
    await gallery.import(['kept']);
    await admin.resume();
    await admin.untilEmpty();
    expect(did('fetch')).toEqual(['fetch kept from origin']);
  });

  it('runs more jobs at once on request', async () => {
    await admin.setConcurrency(3, 10);
    await Promise.all([1, 2, 3].map(() => gallery.import(['together'])));
    await admin.untilEmpty();
    expect(did('fetch')).toHaveLength(3);
  });

  it('sends each mail for its own customer, with its own number of attempts', async () => {
    await gallery.invite('acme', ['ada', 'broken']);
    await gallery.remind('globex', 'broken', 3_600);
    await millrace.makeDue(); // The reminder.
    await millrace.makeDue(); // Its retry.
    await millrace.idle();
    expect(did('mail').sort()).toEqual([
      'mail ada for acme',
      'mail broken for acme',
      'mail broken for globex',
      'mail broken for globex',
    ]);
  });

  it('has a handler for its schedule', async () => {
    const { everySeconds, topic, event } = await millrace.client.schedules.get('sweep');
    await millrace.client.waitFor(await millrace.client.publish(topic, { type: `${event.type}` }));
    expect([everySeconds, ...did('empty')]).toEqual([90, 'empty the bin']);
  });
});
