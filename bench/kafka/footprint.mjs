/**
 * `npm run bench -- footprint [idle] [takeover] [--against COMMIT] [--rounds 5] [--commands]`: what
 * Millrace takes of three brokers at rest, and how long a stop pauses deliveries. See ../README.md.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Kafka, logLevel } from 'kafkajs';
import { buildPackages, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { saslUser } from '../../test/kafka/apache-kafka.mjs';
import { grantOnPrefix, grantOptionalPermissions } from '../../test/kafka/permissions.mjs';
import { ThreeNodes } from '../../test/kafka/three-nodes.mjs';
import { startTestPostgres } from '../../test/support/servers.mjs';
import { checkOut } from '../support/former-build.mjs';
import { median } from '../support/statistics.mjs';
import { until } from '../upgrade/application.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { CountingProxy } from './counting-proxy.mjs';

/** Unused connections have closed by then. */
const SETTLE_MS = 50_000;
const IDLE_SECONDS = 30;
const PUBLISH_EVERY_MS = 20;

const { values, positionals } = parseArgs({
  options: {
    against: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    commands: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const runs = (name) => positionals.length === 0 || positionals.includes(name);
const say = (text) => console.error(`[${process.uptime().toFixed(0)} s] ${text}`);

await getReadyToRun();
await buildPackages();
const { Millrace } = await import('@millrace/client');
const former = values.against && (await checkOut(values.against));
const builds = [{ name: 'this build' }, ...(former ? [{ name: values.against, ...former }] : [])];
const [nodes, proxy] = [new ThreeNodes(), new CountingProxy()];

/** One or two instances with a queue that has a waiting worker, and a webhook. */
class Installation {
  prefix = `bench-${randomUUID().slice(0, 8)}`;
  instances = [];
  /** When each event was published, until it has arrived twice. */
  #open = new Map();
  #longestMs = 0;

  async start(root) {
    this.postgres = await startTestPostgres();
    this.root = root;
    const first = await this.addInstance();
    const topic = (this.topic = `${this.prefix}-orders`);
    this.receiver = createServer(async (request, response) => {
      this.#arrive((await json(request)).data.id);
      response.end();
    });
    await once(this.receiver.listen(0, '127.0.0.1'), 'listening');
    const webhook = { url: `http://127.0.0.1:${this.receiver.address().port}/` };
    await until(() => first.call('PUT', `/v1/topics/${topic}`, { partitions: 6 }));
    await first.call('PUT', '/v1/subscriptions/mail', { topic, kind: 'webhook', webhook });
    const apiKey = first.environment.MILLRACE_ADMIN_KEY;
    this.client = new Millrace({ url: first.origin, apiKey, onRetry() {} });
    const queue = this.client.queue('invoices', { topic });
    await queue.ensure();
    this.worker = queue.work(({ data }) => this.#arrive(data.id), { concurrency: 16 });
    await this.longestDelay(() => pause(1_000));
  }

  async addInstance() {
    const variables = {
      DATABASE_URL: this.postgres.url,
      KAFKA_BROKERS: nodes.saslAddresses.join(),
      KAFKA_SASL_MECHANISM: 'plain',
      KAFKA_SASL_USERNAME: saslUser.name,
      KAFKA_SASL_PASSWORD: saslUser.password,
      MILLRACE_KAFKA_PREFIX: `${this.prefix}.`,
      MILLRACE_KAFKA_COMMANDS: String(values.commands),
      MILLRACE_ADMIN_KEY: `mr_${'0'.repeat(43)}`,
    };
    const platform = await Platform.create({ root: this.root, variables });
    this.instances.push(platform);
    await until(() => platform.call('GET', '/readyz'));
    return platform;
  }

  /** Publishes during `work`. @returns the longest time in ms from a publish to its deliveries */
  async longestDelay(work) {
    this.#longestMs = 0;
    const published = [];
    const timer = setInterval(() => {
      const id = randomUUID();
      this.#open.set(id, { since: performance.now(), deliveries: 0 });
      published.push(this.client.publish(this.topic, { type: 'placed', key: id, data: { id } }));
    }, PUBLISH_EVERY_MS);
    await work().finally(() => clearInterval(timer));
    await Promise.all(published);
    while (this.#open.size > 0) await pause(50);
    return this.#longestMs;
  }

  async stop() {
    await this.worker?.close();
    await Promise.all(this.instances.map((each) => each.remove()));
    this.receiver?.close();
    await this.postgres?.stop();
  }

  #arrive(id) {
    const event = this.#open.get(id);
    if (event === undefined) return;
    this.#longestMs = Math.max(this.#longestMs, performance.now() - event.since);
    if ((event.deliveries += 1) === 2) this.#open.delete(id);
  }
}

async function measureIdle(admin, { prefix, instances }, build) {
  await pause(SETTLE_MS);
  proxy.reset();
  const samples = [];
  for (let second = 0; second < IDLE_SECONDS; second += 1)
    samples.push(await pause(1_000).then(() => proxy.connections));
  const perSecond = (count = 0) => (count / IDLE_SECONDS).toFixed(1);
  const { requests, opened } = proxy;
  const all = Object.values(requests).reduce((sum, count) => sum + count, 0);
  const topics = (await admin.fetchTopicMetadata()).topics.filter(({ name }) =>
    name.startsWith(`${prefix}.`),
  );
  return {
    build,
    instances: String(instances.length),
    'topics; partitions': `${topics.length}; ${topics.flatMap(({ partitions }) => partitions).length}`,
    connections: showSpread(samples),
    'new ones a minute': String((opened * 60) / IDLE_SECONDS),
    'requests a second': perSecond(all),
    heartbeats: perSecond(requests.heartbeat),
    fetches: perSecond(requests.fetch),
    metadata: perSecond(requests.metadata),
  };
}

/** Ends the second instance under a light load. @returns the pause in ms */
async function measureTakeover(installation, signal) {
  const victim = installation.instances[1] ?? (await installation.addInstance());
  // The start's rebalances are over, and the end falls on any moment between two heartbeats.
  await pause(5_000 + Math.random() * 1_000);
  const pauseMs = await installation.longestDelay(async () => {
    await pause(500);
    victim.child.kill(signal);
    await Promise.all([once(victim.child, 'exit'), pause(1_500)]);
  });
  await installation.instances.pop().remove();
  return pauseMs;
}

await nodes.start((port) => proxy.forward(port));
const admin = new Kafka({ brokers: nodes.addresses, logLevel: logLevel.NOTHING }).admin();
const installations = [];
try {
  await until(async () => {
    await admin.connect();
    if ((await admin.describeCluster()).brokers.length < 3) throw new Error('Kafka is starting.');
  });
  const [address] = nodes.addresses;
  await grantOnPrefix(address, saslUser.name, 'topic', 'bench-', ['All']);
  await grantOnPrefix(address, saslUser.name, 'group', 'bench-', ['Read']);
  await grantOptionalPermissions(address, saslUser.name);
  const begin = async ({ folder }) => {
    const installation = new Installation();
    installations.push(installation);
    await installation.start(folder);
    return installation;
  };

  const rows = [];
  for (const build of runs('idle') ? builds : []) {
    say(`At rest: ${build.name}`);
    const installation = await begin(build);
    rows.push(await measureIdle(admin, installation, build.name));
    await installation.addInstance();
    rows.push(await measureIdle(admin, installation, build.name));
    await installations.pop().stop();
  }
  if (rows.length > 0) console.log(formatTable(rows));

  if (runs('takeover')) {
    for (const build of builds) await begin(build);
    const pauses = [];
    for (const signal of ['SIGTERM', 'SIGKILL']) {
      const ofBuilds = builds.map(() => []);
      for (let round = 0; round < Number(values.rounds); round += 1) {
        say(`${signal}, round ${round + 1}`);
        for (const [at, each] of installations.entries())
          ofBuilds[at].push(await measureTakeover(each, signal));
      }
      pauses.push({
        'pause in ms after': signal,
        ...Object.fromEntries(builds.map(({ name }, at) => [name, showSpread(ofBuilds[at])])),
        ...(former && {
          'ratio (aim: 1.25)': (median(ofBuilds[0]) / median(ofBuilds[1])).toFixed(2),
        }),
      });
    }
    console.log(formatTable(pauses));
  }
} finally {
  for (const installation of installations) await installation.stop();
  await admin.disconnect();
  proxy.stop();
  await nodes.stop();
  await former?.remove();
}
