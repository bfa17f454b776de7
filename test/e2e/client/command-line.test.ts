import { Millrace } from '@millrace/client';
import { createHmac } from 'node:crypto';
import { Readable } from 'node:stream';

import type { Host } from '../../../packages/cli/src/host.js';
import { uniqueName } from '../../support/client.js';
import { jsonLines, startCommand } from '../../support/command-line.js';
import { createKafkaTopic } from '../../support/create-kafka-topic.js';
import { eventually } from '../../support/eventually.js';
import { foreignKafka } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import {
  misbehave,
  Receiver,
  verifySignature,
  type ReceivedRequest,
} from '../../support/receiver.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const PAYLOADS = [
  ['application/json', '{"big":12345678901234567890, "data":"ü😀","n":1.0}'],
  ['application/json', '{\r\n  "a": 1\n}\n'],
  ['application/json', 'null'],
  ['text/plain', 'two\nlines,"data":'],
  ['application/octet-stream', Buffer.from([255, 0, 254])],
  ['text/plain', ''],
] as const;

const comparable = (requests: readonly ReceivedRequest[]) =>
  requests
    .map(({ headers, body }) => `${headers['webhook-id']} ${headers['content-type']} ${body}`)
    .sort();

const routed: Host['fetch'] = (url, init) => {
  const { pathname, search } = new URL(url);
  return fetch(millrace().installation.url(init.method ?? 'GET', pathname + search), init);
};
const start = (line: string | readonly string[], host: Partial<Host> = {}) => {
  const env = { MILLRACE_API_KEY: millrace().installation.adminKey, ...host.env };
  return startCommand(line, { ...host, env, fetch: routed });
};
const must = async (line: string | readonly string[], host?: Partial<Host>) => {
  const { code, stdout, stderr } = await start(line, host).ended;
  if (code !== 0) throw new Error(`millrace ${line} ended with ${code}: ${stderr}`);
  return stdout;
};
const json = async (line: string) => jsonLines(await must(`${line} --json`));

// The command line, and the client's `tail` under it.
describe('the command line', () => {
  const subscribe = webhooksOf(millrace);

  it('creates a topic, publishes lines, exports them exactly, and deletes it', async () => {
    const topic = uniqueName('topic');
    await must(`topics create ${topic} --partitions 1 --retention 2d`);
    const stdin = Readable.from([Buffer.from('1\n\n123456789'), Buffer.from('01234567890\n3')]);
    expect(await must(`publish ${topic} --key k --type counted`, { stdin })).toContain('offset 2');
    expect(await must(`topics show ${topic}`)).toMatch(/172800[^]*NEXT OFFSET\n0 +0 +3\n$/);
    expect(await must('topics')).toContain(topic);
    expect((await must(`export ${topic}`)).match(/(?<="data":)\d+/g)).toEqual([
      '1',
      '12345678901234567890',
      '3',
    ]);
    expect(await must(`tail ${topic} --from 1h --limit 1`)).toMatch(/^\S+Z +0:0 +counted +k +1\n$/);
    expect((await start(`topics delete ${topic}`).ended).code).toBe(2);
    await must(`topics delete ${topic} --with-events`);
    expect((await start(`topics show ${topic}`).ended).code).toBe(1);
  });

  it('offers a topic of Kafka, adopts it, and creates none for a mistyped name', async () => {
    const topic = uniqueName('adopted');
    const mistyped = await start(`topics adopt ${topic}`).ended;
    expect(mistyped).toMatchObject({ code: 1, stderr: expect.stringContaining('no topic') });
    const admin = foreignKafka(millrace().installation.kafka.brokers).admin();
    await admin.connect();
    await createKafkaTopic(admin, { topic, numPartitions: 2 }).finally(() => admin.disconnect());
    await untilMatches(() => start(`tail ${topic}`).ended, {
      stderr: expect.stringContaining(`millrace topics adopt ${topic}`),
    });
    expect((await start(`topics create ${topic}`).ended).stderr).toContain('has not created');
    expect(await must('topics adopt')).toContain(topic);
    expect(await json(`topics adopt ${topic}`)).toMatchObject([{ managed: false, partitions: 2 }]);
  });

  it("applies event types, and tests a tenant's webhook with an example", async () => {
    const topic = uniqueName('topic');
    const paid = { description: 'Paid.', examples: [{ total: 1 }, { total: 2 }] };
    const file = JSON.stringify({
      topics: { [topic]: { partitions: 1, schemas: { paid, bare: {} } } },
    });
    const apply = () => must('apply -f -', { stdin: Readable.from([file]) });
    expect(await apply()).toContain(`+ schema paid of ${topic}`);
    expect(await apply()).toBe('');
    expect(await must(`topics types ${topic}`)).toMatch(
      /\nbare +- +0 +false\npaid +- +2 +false +Paid.\n$/,
    );
    expect(await json(`topics types ${topic} paid`)).toMatchObject([paid]);

    const { id, receiver } = await subscribe(
      topic,
      { payload: 'cloudevents-structured' },
      { tenant: 'acme' },
    );
    const test = (type: string) => start(`subscriptions test ${id} --type ${type}`).ended;
    receiver.respond(() => ({ status: 204 }));
    expect(await test('paid')).toMatchObject({ code: 0 });
    expect(JSON.parse(receiver.requests[0]!.body.toString())).toMatchObject({
      type: 'paid',
      source: '/millrace/test',
      tenant: 'acme',
      data: { total: 1 },
    });
    receiver.respond(() => ({ status: 500 }));
    expect(await test('paid')).toMatchObject({ code: 1, stdout: expect.stringContaining('500') });
    expect((await test('bare')).stderr).toContain('has no example');
    await must(`topics delete-type ${topic} paid`);
    expect((await test('paid')).stderr).toContain('does not have the type');
  });

  it('applies a file once, replaces hidden values, and prunes only what the file owns', async () => {
    const [topic, id] = [uniqueName('topic'), uniqueName('applied')];
    const head = `owns: { topics: ['${topic}*'], subscriptions: ['${id}*'] }
topics:
  ${topic}:
    partitions: 1
    enforceSchemas: true
    schemas: { '*': { schema: { type: object, required: [id] }, compatibility: BACKWARD } }`;
    const hook = `subscriptions:
  ${id}-hook:
    topic: ${topic}
    kind: webhook
    recordHeaders: [X-Request-Id]
    filter: { any: [{ prefix: { type: a } }, { exact: { type: b } }] }
    webhook: { url: 'http://127.0.0.1:9/hook', headers: { Authorization: 'Bearer \${TOKEN}' } }`;
    const whole = `${head}
  ${topic}-old: { partitions: 1, retentionSeconds: 60 }
${hook}
  ${id}-jobs: { topic: ${topic}-old, kind: queue, start: earliest }`;
    const apply = (text: string, flags = '', host: Partial<Host> = {}) =>
      start(`apply -f - ${flags}`.trim(), {
        stdin: Readable.from([text]),
        env: { TOKEN: 'first' },
        ...host,
      }).ended;

    const forbidden = await apply(whole.replace('127.0.0.1:9', '169.254.169.254'));
    expect(forbidden).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/stdin:9: .*ADDRESS_FORBIDDEN/),
    });
    const created = `+ topic ${topic}\n+ topic ${topic}-old\n+ schema * of ${topic}\n+ subscription ${id}-hook\n+ subscription ${id}-jobs\n`;
    expect(await apply(whole, '--dry-run')).toMatchObject({ code: 0, stdout: created });
    expect(await apply(whole)).toMatchObject({ code: 0, stdout: created });
    expect(await apply(whole)).toEqual({ code: 0, stdout: '', stderr: 'Nothing to change.\n' });

    const changed = whole
      .replace('retentionSeconds: 60', 'retentionSeconds: 600')
      .replace('start: earliest', 'queue: { delaySeconds: 120 }')
      .replace('[id]', '[]');
    expect(await apply(changed, '', { env: { TOKEN: 'second' } })).toMatchObject({
      code: 0,
      stdout: `~ schema * of ${topic}
    schema.required: ["id"] → []
~ topic ${topic}-old
    retentionSeconds: 60 → 600
~ subscription ${id}-hook
    headers or credentials: "[hidden]" → "[hidden]"
~ subscription ${id}-jobs
    queue.delaySeconds: 0 → 120
`,
    });
    const incompatible = changed
      .replace('required: []', 'required: [total]')
      .replace('topics:\n', `topics:\n  ${topic}-new: { replicationFactor: 9 }\n`);
    expect(await apply(incompatible)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/:3: .*REQUEST_INVALID.*\n.*:7: .*INCOMPATIBLE.*\nNothing was/),
    });
    const moved = await apply(changed.replace(`topic: ${topic}-old`, `topic: ${topic}`));
    expect(moved).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('cannot change its topic'),
    });

    await must(`subscriptions create ${id}-theirs --topic ${topic} --kind stream --tenant acme`);
    const less = `${head.replace('[id]', '[]')}\n${hook}`;
    expect(await apply(less, '--prune --with-events', { env: { TOKEN: 'second' } })).toMatchObject({
      code: 0,
      stdout: `- subscription ${id}-jobs\n- topic ${topic}-old, with its events\n`,
    });
    await must(`subscriptions delete ${id}-theirs`);
    await must(`subscriptions delete ${id}-hook`);
  });

  it('applies a tenant, changes single fields, and lists it', async () => {
    const id = uniqueName('Tenant');
    const text = `tenants: { ${id}: { name: Acme, limits: { endpoints: 5 } } }`;
    const apply = () => must('apply -f -', { stdin: Readable.from([text]) });
    expect([await apply(), await apply()]).toEqual([`+ tenant ${id}\n`, '']);
    await must(`tenants set ${id} --endpoints none --events-per-second 9`);
    expect(await must(`tenants --prefix ${id}`)).toMatch(/Acme +active/);
    expect(await must(`tenants show ${id}`)).toContain('"eventsPerSecond":9');
    expect(await apply()).toContain('limits.endpoints: null → 5');
  });

  it('applies schedules and sources, keeps a pause, and replaces a secret', async () => {
    const [topic, id] = [uniqueName('topic'), uniqueName('applied')];
    const head = `owns: { topics: ['${topic}*'], schedules: ['${id}*'], sources: ['${id}*'] }
topics: { ${topic}: { partitions: 1, deduplicationSeconds: 60 } }`;
    const whole = `${head}
schedules:
  ${id}: { topic: ${topic}, cron: '0 0 29 2 *', event: { data: { b: 1, a: 2 } } }
sources:
  ${id}: { topic: ${topic}, provider: github, keepHeaders: [X-Extra], secrets: ['\${SECRET}'] }`;
    const apply = (text: string, SECRET = 'first-secret', flags = '') =>
      must(`apply -f - ${flags}`.trim(), { stdin: Readable.from([text]), env: { SECRET } });

    expect(await apply(whole)).toBe(`+ topic ${topic}\n+ schedule ${id}\n+ source ${id}\n`);
    await must(`schedules pause ${id}`);
    expect(await apply(whole)).toBe('');
    expect(await apply(whole.replace('0 0 29', '0 9 29'), 'second-secret')).toBe(`~ schedule ${id}
    cron: "0 0 29 2 *" → "0 9 29 2 *"
~ source ${id}
    secrets: "[hidden]" → "[hidden]"
`);
    expect(await json(`schedules show ${id}`)).toMatchObject([{ status: 'paused' }]);
    expect(await apply(`${head}\nschedules: {}\nsources: {}`, '', '--prune')).toBe(
      `- schedule ${id}\n- source ${id}\n`,
    );
  });

  it('drops repeats, and schedules, moves and cancels events', async () => {
    const topic = uniqueName('topic');
    await must(`topics create ${topic} --partitions 1 --deduplication 1h`);
    for (const naming of ['--id one', '--idempotency-key two']) {
      expect(await must(`publish ${topic} 1 ${naming}`)).toMatch(/^Stored msg_/);
      expect(await must(`publish ${topic} 1 ${naming}`)).toMatch(/^A duplicate: msg_/);
    }
    const later = `publish ${topic} 12345678901234567890 --id a/b --tenant blue --in 30d`;
    expect(await must(later)).toMatch(/^Scheduled a\/b for /);
    expect(await must(later)).toMatch(/^A duplicate: a\/b /);
    await must(`publish ${topic} 2 --id dropped --in 1d`);
    expect(await must(`scheduled-events list ${topic}`)).toMatch(
      /\ndropped .*waiting.*\na\/b .*blue/,
    );
    expect(await start(`topics delete ${topic} --with-events`).ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--force'),
    });
    await must(`scheduled-events cancel ${topic} dropped`);
    await must(`scheduled-events move ${topic} a/b --tenant blue --in 0s`);
    await eventually(
      () => must(`scheduled-events show ${topic} a/b --tenant blue`),
      (text) => /status +published/.test(text),
    );
    expect((await start(`scheduled-events cancel ${topic} a/b --tenant blue`).ended).code).toBe(1);
    expect((await must(`export ${topic}`)).match(/(?<="data":)\d+/g)).toEqual([
      '1',
      '1',
      '12345678901234567890',
    ]);
  });

  it("creates, pauses and deletes a tenant's schedule", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = uniqueName('leap');
    const options = `--topic ${topic} --timezone Asia/Tokyo --type leap --key k --tenant blue`;
    const create = (...more: string[]) =>
      must([
        'schedules',
        'create',
        id,
        '[1]',
        '--cron',
        '0 9 29 2 *',
        ...options.split(' '),
        ...more,
      ]);
    expect(await create('--dry-run')).toMatch(
      /would be active.*(\n {2}\d+-02-29T00:00:00.000Z){5}\n$/,
    );
    expect(await json(`schedules --topic ${topic}`)).toEqual([]);
    await create();
    await must(`schedules pause ${id} --tenant blue`);
    expect(await json(`schedules --topic ${topic}`)).toMatchObject([
      {
        id,
        status: 'paused',
        tenant: 'blue',
        event: { type: 'leap', partitionkey: 'k', data: [1] },
      },
    ]);
    await must(`schedules resume ${id} --tenant blue`);
    expect(await must(`schedules show ${id} --tenant blue`)).toContain('NEXT RUN');
    await must(`schedules delete ${id} --tenant blue`);
  });

  it("creates a source with a tenant's key, and finds and replaces a wrong secret", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const key = await millrace().createKey({
      scopes: ['manage', 'publish'],
      tenant: uniqueName('blue'),
    });
    const env = { MILLRACE_API_KEY: key, WRONG: 'wrong-secret' };
    const create = `sources create hub --topic ${topic} --provider github --settings {"timeoutSeconds":24}`;
    const [id] = /src-\S+/.exec(await must(`${create} --secret-env WRONG`, { env }))!;
    expect(jsonLines(await must(`${create} --json`, { env }))).toMatchObject([
      { id, secretCount: 1 },
    ]);
    const signature = createHmac('sha256', 'right-secret').update('{}').digest('hex');
    const headers = {
      'content-type': 'application/json',
      'x-github-event': 'push',
      'x-github-delivery': 'one',
      'x-hub-signature-256': `sha256=${signature}`,
    };
    const deliver = async () =>
      (await routed(`http://source/in/${id}`, { method: 'POST', headers, body: '{}' })).status;
    await eventually(deliver, (status) => status === 401);
    await eventually(
      () => must(`sources refusals ${id}`),
      (text) => text.includes('signature-mismatch'),
    );
    const stdin = Readable.from(['right-secret\r\nformer-secret\n']);
    await must(`sources set-secrets ${id} --secret-file -`, { stdin });
    await eventually(deliver, (status) => status === 200);
    expect(await must(`sources show ${id}`)).toMatch(
      /name +hub\n[^]*secretCount +2\n[^]*timeoutSeconds +24\n/,
    );
    await must(`sources delete ${id}`);
    expect(await json(`sources --topic ${topic}`)).toEqual([]);
  });

  it('does not apply a file over a concurrent change', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const fetch: Host['fetch'] = async (url, init) => {
      if (init.method === 'PUT' && !`${url}`.includes('dryRun'))
        await must(`topics create ${topic} --retention 3d`);
      return routed(url, init);
    };
    const { ended } = startCommand('apply -f -', {
      stdin: Readable.from([`topics: { ${topic}: { retentionSeconds: 60 } }`]),
      env: { MILLRACE_API_KEY: millrace().installation.adminKey },
      fetch,
    });
    expect(await ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Another request'),
    });
    expect(await json(`topics show ${topic}`)).toMatchObject([{ retentionSeconds: 259_200 }]);
  });

  it("exports by the stored time, whatever the publisher's clock says", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const client = new Millrace({ apiKey: millrace().installation.adminKey, fetch: routed });
    await client.publish(topic, { id: 'fast', time: '2999-01-01T00:00:00Z' });
    const stored = Date.now();
    await eventually(
      async () => Date.now(),
      (now) => now > stored + 5,
    );
    await client.publish(topic, { id: 'slow', time: '1999-01-01T00:00:00Z' });
    const times = [];
    for await (const { storedAt } of client.tail(topic, { to: 'latest' })) times.push(storedAt);
    expect(await json(`export ${topic} --to ${times[1]}`)).toMatchObject([
      { event: { id: 'fast' } },
    ]);
    expect(await json(`export ${topic} --from ${times[1]}`)).toMatchObject([
      { event: { id: 'slow' } },
    ]);
  });

  it('follows new events until Ctrl-C', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await must(`publish ${topic} 1 --type wanted`);
    const tail = start(`tail ${topic} --type wanted --json`);
    await eventually(
      async () => tail.seen.stderr,
      (text) => text.includes('Following'),
    );
    await must(`publish ${topic} 2`);
    await must(`publish ${topic} 3 --type wanted`);
    await eventually(async () => tail.seen.stdout, Boolean);
    tail.interrupt();
    expect((await tail.ended).code).toBe(130);
    expect(jsonLines(tail.seen.stdout)).toMatchObject([{ event: { data: 3 } }]);
  });

  it("creates, shows, moves and pauses a subscription, also with a tenant's key", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, 'a1', 'a2');
    const env = {
      MILLRACE_API_KEY: await millrace().createKey({ scopes: ['manage'], tenant: 'blue' }),
    };
    const create = `subscriptions create live --topic ${topic} --kind stream --start earliest`;
    const [id] = /sub-\S+/.exec(await must(create, { env }))!;
    expect(await must(create, { env })).toContain(id);
    const [places, next] = (await must(`seek ${id} --to latest --dry-run`)).split('\nmillrace ');
    expect(places).toMatch(/\n0 +0 +2\n/);
    await must(next!.trim());
    expect(await json(`seek ${id} --to offset:0:1`)).toMatchObject([
      { partitions: [{ from: 2, to: 1 }] },
    ]);
    expect(await must('subscriptions list --health disabled')).not.toContain(id);
    expect(await must(`subscriptions show ${id}`)).toMatch(
      /health +[a-z]+\n[^]*readers +0[^]*\n0 +1 +0 +2 +1 /,
    );
    await must(`subscriptions pause ${id}`);
    expect(await json(`subscriptions --topic ${topic}`)).toMatchObject([
      { id, name: 'live', status: 'paused', tenant: 'blue' },
    ]);
    await must(`subscriptions delete ${id}`);
    expect(await json(`subscriptions --topic ${topic}`)).toEqual([]);
  });

  it('forwards the same requests as a webhook', async () => {
    const [topic, id] = [await millrace().createTopic({ partitions: 1 }), uniqueName('hook')];
    const [real, local] = [await Receiver.listen(), await Receiver.listen()];
    await must(
      `subscriptions create ${id} --topic ${topic} --kind webhook --all-tenants --endpoint ${real.url}`,
    );
    try {
      for (const [index, [type, body]] of PAYLOADS.entries()) {
        const attributes = { 'ce-specversion': '1.0', 'ce-source': '/s', 'ce-type': 't' };
        const headers = { ...attributes, 'ce-id': `${index}`, 'content-type': type };
        await millrace().must('POST', `/v1/topics/${topic}/events`, { headers, body });
      }
      const secret = (await must(`subscriptions secret ${id}`)).trim();
      const env = { MILLRACE_WEBHOOK_SECRET: secret };
      const listen = `listen ${topic} --to latest --forward ${local.url}`;
      await must(listen, { env });
      const [sent, forwarded] = [
        await real.received(PAYLOADS.length),
        await local.received(PAYLOADS.length),
      ];
      expect(comparable(forwarded)).toEqual(comparable(sent));
      for (const request of [...sent, ...forwarded]) verifySignature(request, secret);
      local.respond(() => ({ status: 500 }));
      expect((await start(listen, { env }).ended).code).toBe(1);
    } finally {
      await must(`subscriptions delete ${id}`);
      await Promise.all([real.close(), local.close()]);
    }
  });

  it('forwards an event again if a restart of the receiver breaks the connection', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await millrace().publish(topic, 1);
    const receiver = await Receiver.listen();
    const answers = [misbehave.reset(), misbehave.hangUp()];
    receiver.respond(() => answers.shift() ?? { status: 200 });
    const env = { MILLRACE_WEBHOOK_SECRET: `whsec_${btoa('a secret of this test alone')}` };
    try {
      const printed = await must(`listen ${topic} --to latest --forward ${receiver.url}`, { env });
      expect(printed).toMatch(/^200 +0:0 [^\n]+\n$/);
      expect(receiver.requests).toHaveLength(3);
    } finally {
      await receiver.close();
    }
  });

  it('names a plain Kafka record by its key or its position', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const [queue, key] = [uniqueName('queue'), uniqueName('order')];
    const hook = await subscribe(topic, { retry: { maxAttempts: 1 } });
    await millrace().must('PUT', `/v1/subscriptions/${queue}`, { json: { topic, kind: 'queue' } });
    const records = [key, 'twice', 'twice', '0:0'].map((each) => ({ key: each, value: '{}' }));
    await produce(millrace().installation.kafka.brokers, topic, records);
    const one = async (line: string) => (await json(line))[0];
    const refusal = async (line: string) => {
      const { code, stderr } = await start(line).ended;
      expect(code).toBe(1);
      return stderr;
    };

    expect(await one(`jobs show ${queue} twice`)).toMatchObject({ offset: 2 });
    expect(await one(`jobs show ${queue} 0:1`)).toMatchObject({ offset: 1 });
    for (const name of ['twice', '0:0'])
      expect(await refusal(`jobs cancel ${queue} ${name}`)).toContain('has 2 matches');
    for (const name of [key, '0:1', 'twice']) await must(`jobs reject ${queue} ${name}`);
    const named = `/v1/subscriptions/${queue}/dead-letters?name=twice`;
    expect(await millrace().must('GET', named)).toMatchObject({
      data: [{ offset: 1 }, { offset: 2 }],
    });
    expect(await one(`dead-letters show ${queue} twice`)).toMatchObject({ offset: 2 });
    expect(await one(`dead-letters show ${queue} 0:0`)).toMatchObject({ key });
    for (const name of [key, `0:0 --topic ${topic}`])
      expect(await one(`timeline ${name}`)).toMatchObject({
        events: [{ position: { offset: 0 } }],
      });
    for (const name of [key, '0:0'])
      expect(await one(`deliveries show ${hook.id} ${name}`)).toMatchObject({ offset: 0 });

    for (const name of ['other', '0:9', '7:0'])
      for (const command of ['jobs show', 'dead-letters show', 'deliveries show'])
        expect(await refusal(`${command} ${queue} ${name}`)).toContain(`position "${name}"`);
    for (const names of [`${key} other`, `msg_${'a'.repeat(26)}`])
      expect(await refusal(`dead-letters retry ${queue} ${names}`)).toContain('No dead letter');
    expect(await must(`dead-letters retry ${queue} twice 0:0`)).toContain('retried: 3.');
  });

  it("tells a tenant's own id from the key of another job", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = await millrace().createQueue(topic, { allTenants: true });
    const publish = (event: object) =>
      millrace()
        .library()
        .publish(topic, { type: 'a', data: 1, ...event });
    await publish({ id: 'order-42', tenant: 'acme' });
    await publish({ key: 'order-42', tenant: 'globex' });
    expect((await start(`jobs cancel ${queue} order-42`).ended).stderr).toContain(
      '--tenant globex',
    );
    expect(await must(`jobs reject ${queue} order-42 --tenant acme`)).toContain('at 0:0');
    const typo = await start(`dead-letters retry ${queue} order-42 msg_${'a'.repeat(26)}`).ended;
    expect([typo.code, await must(`dead-letters retry ${queue} order-42`)]).toEqual([
      1,
      expect.stringContaining('retried: 1.'),
    ]);
  });

  it('lists and redrives dead letters, and shows their deliveries', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const hook = await subscribe(topic, { retry: { maxAttempts: 1 } });
    hook.respond(() => ({ status: 500 }));
    await publishLabels(millrace(), topic, 'a1');
    await hook.waitForDeadLetters(1);
    expect(await must(`dead-letters list ${hook.id}`)).toContain('answered 500');
    expect((await start(`dead-letters retry ${hook.id} --wait`).ended).code).toBe(1);
    hook.respond(() => ({ status: 200 }));
    const [count, next] = (await must(`dead-letters retry ${hook.id} --dry-run`)).split(
      '\nmillrace ',
    );
    expect(count).toContain('Dead letters: 1.');
    expect(await must(`${next!.trim()} --wait`)).toBe('Delivered 1 of 1.\n');
    await eventually(
      () => must(`deliveries attempts ${hook.id} --event-id a1 --limit 1`),
      (text) => /^AT [^\n]+\n[^\n]+ told +a1 +msg_\w+ +completed +200\n$/.test(text),
    );
    expect((await start(`deliveries attempts ${hook.id}`).ended).stderr).toContain(
      'may be missing',
    );
    await eventually(
      () => must(`deliveries show ${hook.id} a1 --source /tests`),
      (text) => /answered 500[^]+webhook-signature: \[hidden\][^]+"data":"a1"/.test(text),
    );
  });

  it('lists waiting events, and tries them at once', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const hook = await subscribe(topic, { retry: { maxAttempts: 2, backoffSeconds: [3_600] } });
    hook.respond(() => ({ status: 500 }));
    await publishLabels(millrace(), topic, 'a1');
    await eventually(
      () => must(`deliveries list ${hook.id} --state retrying`),
      (text) => text.includes('answered 500'),
    );
    expect(await must(`subscriptions show ${hook.id}`)).toContain('[3600]');
    hook.respond(() => ({ status: 200 }));
    await must(`subscriptions update ${hook.id} --settings {"perTenant":{"concurrency":2}}`);
    expect(await must(`subscriptions show ${hook.id}`)).toContain('"perTenant":{"concurrency":2,');
    await must(`subscriptions retry ${hook.id}`);
    expect(await hook.takes(1)).toEqual(['a1']);
  });

  it('creates, shows, lists and revokes a key', async () => {
    const id = uniqueName('key');
    const key = await must(`keys create ${id} --scopes publish,consume --topics a,b --expires 2d`);
    expect(key).toMatch(/^mr_\S+\n$/);
    const [shown] = (await json(`keys show ${id}`)) as [{ expiresAt: string }];
    expect(shown).toMatchObject({ scopes: ['publish', 'consume'], topics: ['a', 'b'] });
    expect(Math.round((Date.parse(shown.expiresAt) - Date.now()) / 86_400_000)).toBe(2);
    expect(await must('keys')).toMatch(new RegExp(`${id} +publish,consume +- +active`));
    expect((await start('keys', { env: { MILLRACE_API_KEY: key.trim() } }).ended).code).toBe(4);
    await must(`keys revoke ${id}`);
    await eventually(
      () => must(`audit --subject ${id}`),
      (text) => /admin +key\.revoked .*\n.*admin +key\.created/.test(text),
    );
    expect((await start(`keys show ${id}`).ended).code).toBe(1);
    for (const wrong of ['--scopes root', '--scopes read --expires soon'])
      expect((await start(`keys create ${wrong}`).ended).code).toBe(2);
  });

  it('prints credentials for SQS as environment variables', async () => {
    expect(await must('keys create --scopes consume --sqs')).toMatch(
      /^AWS_ACCESS_KEY_ID=key-\S+\nAWS_SECRET_ACCESS_KEY=[0-9a-f]{64}\n$/,
    );
  });

  it('checks the key', async () => {
    expect((await start('doctor').ended).stdout).toMatch(
      /ok +key.*up to \d+ days.*No limit: failed scheduled events/s,
    );
    const wrong = await start('doctor', { env: { MILLRACE_API_KEY: 'mr_wrong' } }).ended;
    expect(wrong).toMatchObject({ code: 4, stdout: expect.stringMatching(/FAILED +key/) });
  });
});
