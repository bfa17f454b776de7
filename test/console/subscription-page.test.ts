import { QueueWorker } from '../e2e/support/queue-worker.js';
import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { expire } from '../support/expire.js';
import { latch } from '../support/labelled-receiver.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import {
  choose,
  chooseAction,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  fillTime,
  githubEvents,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';
import {
  expectRows,
  openTab,
  press,
  rowsOf,
  watchedWebhooks,
} from './support/subscription-page.js';

const harness = useConsole();

// The attempts, waiting events and dead letters of a subscription.
describe('subscription page: deliveries', () => {
  const subscribe = watchedWebhooks(harness);
  const issues = githubEvents('issues.').slice(0, 3);
  const hostile = { type: 'hostile', key: 'hostile', data: { note: HOSTILE } };

  /** A tenant's webhook whose receiver rejects four events. The pages use the tenant's key. */
  async function failing(backoffSeconds: number[]) {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const key = await millrace.createKey({
      scopes: ['manage', 'consume', 'publish'],
      tenant: 'blue',
    });
    const hook = await subscribe(
      topic,
      {
        ordering: 'none',
        timeoutSeconds: 60,
        retry: { maxAttempts: backoffSeconds.length + 1, backoffSeconds },
      },
      { tenant: 'blue' },
    );
    hook.respond(() => ({ status: 500, body: HOSTILE }));
    const publish = (events: Parameters<typeof publishAll>[2]) =>
      publishAll(millrace.as(key), topic, events);
    await publish([hostile, ...issues]);
    if (backoffSeconds.length === 0) await hook.waitForDeadLetters(4);
    else
      await eventually(
        () => hook.deliveries('state=retrying'),
        ({ data }) => data.filter(({ error }) => error).length === 4,
      );
    const open = (tab: string, allowErrors?: RegExp) =>
      harness.open(`/subscriptions/${hook.id}${tab}`, { key, allowErrors });
    return { topic, hook, publish, open };
  }

  const attemptsOf = ({ path }: { path: string }, count: number) =>
    eventually(
      () => harness.millrace.must<{ data: unknown[] }>('GET', `${path}/attempts`),
      ({ data }) => data.length === count,
    );

  it('explains a failing webhook, shows its waiting events, and retries them', async () => {
    const { hook, open } = await failing([3_600]);
    await attemptsOf(hook, 4);
    const page = await open('');
    await expectText(page, 'The endpoint has accepted nothing since');
    await expectRows(page, 'Last attempts', 4);
    await expectText(page, '4 failed');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-webhook');
    await chooseAction(page, 'Replay');
    await press(page, 'Preview');
    await expectText(page, 'This affects up to 4 unfinished events.');
    await press(page, 'Cancel');
    await page.getByRole('link', { name: 'See the retrying deliveries' }).click();
    const row = rowsOf(page, 'Deliveries').first();
    await row.waitFor();
    await expectGoodLooks(page, 'subscription-waiting');
    await row.getByRole('link').click();
    await page.waitForURL(/delivery=/);
    await page.reload();
    await expectText(page.getByRole('figure', { name: 'Payload' }), HOSTILE);
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-waiting-event');
    await page.keyboard.press('Escape');
    hook.respond(() => ({ status: 200 }));
    await press(row, 'Retry now');
    await expectText(page, '1 of 1 delivery completed.');
    await press(page, 'Retry all now');
    await expectText(page, '3 of 3 deliveries completed.');
  });

  it('lists deliveries of all states or of one failure, and opens one without an attempt', async () => {
    const { hook, publish, open } = await failing([]);
    await harness.millrace.must('POST', `${hook.path}/pause`);
    const page = await open('');
    await rowsOf(page, 'Failures').getByRole('link', { name: 'hostile' }).click();
    await expectRows(page, 'Deliveries', 1);
    await publish([{ type: 'late', data: 1 }]);
    await press(page, 'One failure group');
    await expectRows(page, 'Deliveries', 5);
    await page.getByRole('link', { name: 'Dead 4' }).waitFor();
    await expectGoodLooks(page, 'subscription-deliveries');
    await page.getByRole('link', { name: 'Waiting 1' }).click();
    await expectRows(page, 'Deliveries', 1);
    await rowsOf(page, 'Deliveries').getByRole('link').click();
    await expectText(page.getByRole('dialog', { name: 'late' }), 'The subscription is paused.');
  });

  it('finds attempts by status, event and time, and shows and resends one', async () => {
    const { hook, topic, open } = await failing([3_600]);
    hook.respond(() => ({ status: 200 }));
    await hook.operate('retry', { state: 'retrying' });
    await attemptsOf(hook, 8);
    const page = await open('/attempts');
    await expectRows(page, 'Attempts', 8);
    await expectGoodLooks(page, 'subscription-attempts');
    await choose(page, 'Status', 'Failed');
    await expectRows(page, 'Attempts', 4);
    await page.getByLabel('Event type').fill('hostile');
    await expectRows(page, 'Attempts', 1);
    const found = page.url();
    await press(page, 'Time range');
    await fillTime(page, 'Until', '2020-01-01T00:00');
    await expectText(page, 'No attempt matches.');

    await page.goto(found);
    await rowsOf(page, 'Attempts').getByText('Failed').click();
    await page.waitForURL(/delivery=/);
    await page.reload();
    const panel = page.getByRole('dialog', { name: 'hostile' });
    await expectText(panel.getByRole('figure', { name: 'Payload' }), HOSTILE);
    await expectText(panel, 'The receiver answered 500.');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-delivery');
    await expectText(panel, 'webhook-signature');
    await press(panel, 'Resend');
    await press(page, 'Send 1 event');
    await attemptsOf(hook, 9);
    await panel.getByRole('link', { name: 'Open the event' }).click();
    await page.waitForURL(`**/topics/${topic}/events/0/0`);
    await page.getByRole('link', { name: hook.id }).first().waitFor();
  });

  it('retries the counted dead letters, not a later one, and shows the progress', async () => {
    const { hook, publish, open } = await failing([]);
    const page = await open('/deliveries?state=dead');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-dead-letters');
    await press(page, 'Retry all');
    await expectText(page, 'Millrace counted 4 dead deliveries.');
    await publish([{ type: 'late', data: 1 }]);
    await expectText(page, 'Show changes');
    await expectGoodLooks(page, 'subscription-retry');
    expect(await page.locator('tbody tr').count()).toBe(4);
    const answer = latch();
    hook.respond(() => answer.opened.then(() => ({ status: 200 })));
    await press(page, 'Retry 4 dead deliveries');
    await expectText(page, '0 of 4 deliveries completed.');
    answer.open();
    await expectText(page, '4 of 4 deliveries completed.');
    await expectRows(page, 'Deliveries', 1);
    expect(await hook.deadLetters()).toMatchObject([{ type: 'late' }]);
    await page.reload();
    await expectText(page, 'The retry is done.');
  });

  it('shows a dead letter at its own URL, and retries or deletes chosen ones', async () => {
    const { hook, open } = await failing([]);
    const letters = (await hook.deadLetters()).toSorted((a, b) => a.offset - b.offset);
    const page = await open(`/deliveries?state=dead&letter=${letters[0]!.id}`, /404.*dead-letters/);
    const address = page.url();
    const select = (index: number) =>
      page.getByLabel(`Select ${letters[index]!.id}`, { exact: true }).check();
    const retryOne = async (left: number) => {
      await press(page, 'Retry 1 dead delivery');
      await expectRows(page, 'Deliveries', left);
      await expectText(page, '1 of 1 delivery completed.');
    };
    await expectText(page.getByRole('figure', { name: 'Payload' }), HOSTILE);
    await expectGoodLooks(page, 'subscription-dead-letter');
    hook.respond(() => ({ status: 200 }));
    await press(page.getByRole('dialog'), 'Retry');
    await retryOne(3);
    await select(2);
    await press(page, 'Retry selected');
    await retryOne(2);
    await press(page, 'Retry by filter');
    await page
      .getByLabel('Filter', { exact: true })
      .fill(JSON.stringify({ exact: { id: letters[3]!.eventId } }));
    await press(page, 'Count');
    await retryOne(1);
    await select(1);
    await press(page, 'Delete selected');
    await press(page, 'Delete 1 dead delivery');
    await expectText(page, 'No delivery is dead.');
    expect(await hook.takes(3)).toHaveLength(3);
    await page.goto(address);
    await expectText(page, 'There is no such dead delivery.');
  });

  it('opens with the failure groups, and retries and deletes one', async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    await publishAll(
      millrace,
      topic,
      Array.from({ length: 9 }, (_, data) => ({ type: 'order.paid', data })),
    );
    const reason =
      'Request for order 4711 failed with status code 503, because the warehouse is closed for its inventory';
    await worker.settle('nack', await worker.lease(4), {
      reason: `DrizzleQueryError: Failed query: select 1\nparams: Ada; caused by: ${reason}`,
      stack: 'Error\n    at async reserveStock (/app/orders.js:17:3)',
      delaySeconds: 3_600,
    });
    await worker.settle('reject', await worker.lease(3), { reason: HOSTILE });
    await worker.settle('reject', await worker.lease(2), { reason: 'No such customer' });
    const page = await harness.open(`/subscriptions/${worker.id}`);
    const row = (index: number) => rowsOf(page, 'Failures').nth(index);
    await expectRows(page, 'Failures', 3);
    await expectText(page, 'DrizzleQueryError: Request for order * failed with status code 503');
    await expectText(page, 'at reserveStock (orders.js)');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-failures');
    for (const [index, count] of [4, 3, 2].entries()) {
      await row(index).getByRole('link').click();
      await expectRows(page, 'Jobs', count);
      if (index === 0) await expectGoodLooks(page, 'jobs-of-group');
      await page.goBack();
    }
    await press(row(1), 'Delete');
    await press(page, 'Delete 3 dead jobs');
    await expectText(page, '3 of 3 jobs deleted.');
    await expectRows(page, 'Failures', 2);
    await press(row(0), 'Retry now');
    await worker.settle('ack', await worker.lease(4));
    await expectRows(page, 'Failures', 1);
    await press(row(0), 'Retry dead');
    await press(page, 'Retry 2 dead jobs');
    await worker.lease(2);
  });

  it("pages through a queue's dead letters, and counts those of all pages", async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    await publishAll(millrace, topic, githubEvents().slice(0, 52));
    await worker.settle('reject', await worker.lease(52), { reason: HOSTILE });
    const page = await harness.open(`/subscriptions/${worker.id}/jobs?state=dead`);
    await expectHostileAsText(page);
    await press(page, 'Next page');
    await expectRows(page, 'Jobs', 2);
    await page.getByLabel('Select this page').check();
    await press(page, 'Retry selected');
    await expectText(page, 'Millrace counted 2 dead jobs.');
    await press(page, 'Cancel');
    await press(page, 'Retry all');
    await expectText(page, 'Millrace counted 52 dead jobs.');
  });

  it("shows the stack and the worker of a queue's failures, and cancels a job", async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    await publishAll(millrace, topic, [hostile, { ...hostile, key: 'other' }]);
    const [dead, waiting] = await worker.lease(2, { worker: 'mailer-7:4242' });
    const failure = { reason: 'No address.', stack: new TypeError('No address.').stack };
    await worker.settle('reject', [dead!], failure);
    await worker.settle('nack', [waiting!], { ...failure, delaySeconds: 600 });
    const openFirst = async (state: string) => {
      const page = await harness.open(`/subscriptions/${worker.id}/jobs?state=${state}`);
      await rowsOf(page, 'Jobs').first().getByRole('link').click();
      await expectText(page, 'mailer-7:4242');
      await expectText(page.getByLabel('Stack trace'), 'subscription-page.test.ts');
      await expectGoodLooks(page, `stack-${state}`);
      return page;
    };
    await openFirst('dead');
    const page = await openFirst('retrying');
    await press(page, 'Cancel the job');
    await press(page, 'End 1 job');
    await expectText(page, 'The job is cancelled.');
  });

  it('shows a key only what it may see, and sends no forbidden request', async () => {
    const { hook } = await failing([3_600]);
    const openWith = async (rights: object, allowErrors?: RegExp) => {
      const key = await harness.millrace.createKey({ scopes: ['manage'], ...rights });
      return harness.open(`/subscriptions/${hook.id}`, { key, allowErrors });
    };
    await expectText(await openWith({ tenant: 'red' }, /404/), 'There is no such subscription.');
    await expectText(
      await openWith({ subscriptions: ['other'] }),
      'Your key is not allowed to open',
    );
    const page = await openWith({ subscriptions: [hook.id] });
    await expectText(page, 'The endpoint has accepted nothing since');
    await openTab(page, 'Deliveries');
    await rowsOf(page, 'Deliveries').first().getByRole('link').click();
    await expectText(page.getByRole('dialog'), 'The receiver answered 500.');
    expect(await page.getByRole('link', { name: 'Open the event' }).count()).toBe(0);
  });
});

// The health of each kind of subscription, and the actions on it.
describe('subscription page: actions', () => {
  const subscribe = watchedWebhooks(harness);
  const events = githubEvents('issues.').slice(0, 3);
  const start = 'earliest';
  let topic: string;

  beforeEach(async () => {
    topic = await harness.millrace.createTopic({ partitions: 1 });
    await publishAll(harness.millrace, topic, events);
  });

  it('titles a webhook without a name or a chosen id with its host', async () => {
    const { millrace } = harness;
    const host = '127.0.0.1:1';
    const own = await millrace.createTopic({ partitions: 1 });
    const json = { topic: own, kind: 'webhook', webhook: { url: `http://${host}/hooks` } };
    const { id } = await millrace.must<{ id: string }>('POST', '/v1/subscriptions', { json });
    await millrace.publish(own, 'one');
    for (const path of [
      `/topics/${own}/events/0/0`,
      `/subscriptions/${id}/edit`,
      `/subscriptions/${id}`,
    ]) {
      const page = await harness.open(path);
      await expectText(page.getByRole('heading'), host);
    }
  });

  it('enables, pauses, resumes and tests a webhook, and rotates its secret', async () => {
    const hook = await subscribe(topic);
    hook.respond(() => ({ status: 410, body: HOSTILE }));
    await harness.millrace.publish(topic, 'gone');
    const page = await harness.open(`/subscriptions/${hook.id}`);
    const isActive = () => page.getByRole('button', { name: 'Send a test' }).waitFor();
    await expectText(page, 'Its endpoint answered 410 Gone.');
    await chooseAction(page, 'Send a test');
    await press(page, 'Send');
    await expectText(page.getByRole('dialog'), HOSTILE);
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'subscription-test');
    hook.respond(() => ({ status: 200 }));
    await press(page, 'Send');
    await expectText(page, 'The receiver accepted the test.');
    await press(page, 'Close');
    await press(page, 'Resume');
    await isActive();
    await chooseAction(page, 'Pause');
    await expectText(page, 'It has been paused since');
    await press(page, 'Resume');
    await isActive();
    expect(await hook.show()).toMatchObject({ status: 'active' });

    expect(await page.content()).not.toContain('whsec_');
    await press(page, 'Reveal');
    const old = await page.getByText('whsec_').innerText();
    await press(page, 'Rotate');
    await press(page, 'Rotate the secret');
    await expectText(page, 'Also signs until');
    const secret = await page.getByText('whsec_').first().innerText();
    expect(await harness.millrace.must('GET', `${hook.path}/secret`)).toMatchObject({
      secrets: [{ secret }, { secret: old }],
    });
  });

  it('moves a stream to the previewed offsets, or asks for a new preview', async () => {
    const id = await harness.millrace.createStream(topic, { start: { offsets: { 0: 1 } } });
    const path = `/v1/subscriptions/${id}`;
    const page = await harness.open(`/subscriptions/${id}`, { allowErrors: /409.*seek/ });
    await expectText(page, 'No reader is connected.');
    await press(page, 'Replay');
    await press(page, 'Preview');
    await expectText(page, 'This replays 1 event.');
    await choose(page, 'Continue at', 'The end of the topic');
    await page.getByRole('button', { name: 'Move to these offsets', disabled: true }).waitFor();
    await press(page, 'Preview');
    await expectText(page, 'This skips 2 events.');
    await expectGoodLooks(page, 'subscription-seek');
    await harness.millrace.must('POST', `${path}/seek`, { json: { to: 'earliest' } });
    await press(page, 'Move to these offsets');
    await expectText(page, 'the subscription has moved back');
    await press(page, 'Preview');
    await expectText(page, 'This skips 3 events.');
    await publishAll(harness.millrace, topic, events);
    await press(page, 'Move to these offsets');
    await expectText(page, '1 of 1 partition moved.');
    expect(await harness.millrace.must('GET', `${path}/stats`)).toMatchObject({
      partitions: [{ committedOffset: 3, endOffset: 6 }],
    });
  });

  it('resends a period to a queue after a preview', async () => {
    const id = await harness.millrace.createQueue(topic, { start: 'latest' });
    const page = await harness.open(`/subscriptions/${id}`);
    await chooseAction(page, 'Resend a period');
    await fillTime(page, 'Until', '2099');
    await press(page, 'Preview');
    await expectText(page, 'This resends 3 events.');
    await expectGoodLooks(page, 'subscription-resend');
    await press(page, 'Resend these events');
    const worker = new QueueWorker(harness.millrace, id);
    await worker.settle('ack', await worker.lease(3));
    await expectText(page, '3 of 3 jobs completed.');
  });

  it('explains, purges and deletes a queue', async () => {
    const id = await harness.millrace.createQueue(topic, { start });
    const worker = new QueueWorker(harness.millrace, id);
    await worker.settle('reject', await worker.lease(1));
    // A refresh can be on its way during the deletion.
    const page = await harness.open(`/subscriptions/${id}`, { allowErrors: /status of 404/ });
    await expectText(page, 'Jobs are waiting, but none is running.');
    await expectGoodLooks(page, 'subscription-queue');
    await chooseAction(page, 'Purge');
    await expectText(page, 'The queue has 2 jobs now.');
    await press(page, 'Purge the queue');
    await expectText(page, 'The purge is done.');
    expect((await worker.receive()).messages).toEqual([]);
    await page.getByRole('link', { name: 'See the dead jobs' }).click();
    await press(page, 'Retry all');
    await press(page, 'Retry 1 dead job');
    await expectText(page, 'The jobs are waiting for workers.');
    await expectGoodLooks(page, 'subscription-progress');
    await chooseAction(page, 'Delete');
    await page.getByLabel(`Type ${id} to confirm`).fill(id);
    await page.keyboard.press('Enter');
    await page.waitForURL('**/console/subscriptions');
    expect((await harness.millrace.call('GET', `/v1/subscriptions/${id}`)).status).toBe(404);
  });

  it('flushes a batch subscription, and lists its files and gaps', async () => {
    const s3 = await S3StandIn.start();
    const id = uniqueName('batch');
    const path = `/v1/subscriptions/${id}`;
    const batch = {
      maxSeconds: 3_600,
      files: { url: 's3://lake', partitionBy: 'none', s3: s3.settings },
    };
    try {
      await expire(topic, 1);
      await harness.millrace.must('PUT', path, {
        json: { topic, kind: 'batch', batch, start: { offsets: { 0: 0 } } },
      });
      const page = await harness.open(`/subscriptions/${id}`);
      await expectText(page, 'It is collecting events for the next files.');
      await openTab(page, 'Files');
      await expectText(page, 'There are no files yet.');
      await press(page, 'Flush');
      await press(page, 'Write the files');
      await expectRows(page, 'Files', 1);
      await expectText(page, '1 to 2');
      await expectGoodLooks(page, 'subscription-files');
      await openTab(page, 'Gaps');
      await expectText(page, 'The events expired before the subscription read them.');
    } finally {
      await harness.millrace.call('POST', `${path}/pause`);
      await s3.stop();
    }
  });

  it('keeps the settings and the actions while the module that delivers is away', async () => {
    const id = await harness.millrace.createStream(topic);
    const page = await harness.open(`/subscriptions/${id}`, {
      allowErrors: /502.*stats/,
      prepare: (blank) => blank.route('**/stats', (route) => route.fulfill({ status: 502 })),
    });
    const health = page.getByRole('region', { name: 'Health' });
    await expectText(page.getByRole('region', { name: 'Settings' }), 'The oldest event');
    await expectText(health, 'Could not load the progress.');
    await chooseAction(page, 'Pause');
    await expectText(health, 'It has been paused since');
    await page.unroute('**/stats');
    await press(health, 'Try again');
    await expectRows(page, 'Partitions', 1);
  });
});
