/** An installation of one build, with that build's clients. The cases work through it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { connect } from '../support/embedded-database.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { inChunks, SILENT, until } from './loops.mjs';
import { startRegistry } from './payloads.mjs';

/** A process that has just started still loads its tables and joins its groups. */
const SETTLING_MS = 2_000;
const BYTES_A_WRITE = 500_000;

export class Site {
  #serial = 0;
  #topics = [];

  /** Starts it twice, because Postgres counts statements only after a restart. */
  static async open(build) {
    const site = new Site();
    site.registry = await startRegistry();
    const variables = { SCHEMA_REGISTRY_URL: site.registry.url };
    const without = ['KAFKA_BROKERS', 'DATABASE_URL'];
    const platform = (site.platform = await Platform.create({ ...build, without, variables }));
    const first = await connect(platform, 'public');
    await first.query("ALTER SYSTEM SET shared_preload_libraries = 'pg_stat_statements'");
    await first.query('CREATE EXTENSION pg_stat_statements');
    await first.query("LOAD 'pg_stat_statements'");
    await first.query('ALTER SYSTEM SET pg_stat_statements.track_planning = on');
    await first.end();
    await platform.stop();
    await platform.start();
    await site.#connect();
    await pause(SETTLING_MS);
    return site;
  }

  async #connect() {
    const { origin, environment } = this.platform;
    await mkdir(environment.MILLRACE_FILES_DIR, { recursive: true });
    this.database = await connect(this.platform, 'public');
    this.access = { url: origin, apiKey: environment.MILLRACE_ADMIN_KEY };
    const { Millrace } = await this.load('packages/client/dist/index.js');
    this.client = new Millrace({ ...this.access, logger: SILENT });
    this.brokers = [`127.0.0.1:${environment.MILLRACE_KAFKA_PORT}`];
    this.kafka = new Kafka({ brokers: this.brokers, logLevel: logLevel.NOTHING });
    this.producer = this.kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await this.producer.connect();
  }

  /** Imports a file of the measured build. */
  load(path) {
    return import(join(this.platform.root, path));
  }

  /** A name that nothing has yet. */
  name() {
    return `sweep-${(this.#serial += 1)}`;
  }

  /** Creates a topic, which `clear` deletes. @returns its name */
  async topic(settings) {
    const name = this.name();
    await this.client.topics.put(name, { partitions: 1, ...settings });
    this.#topics.push(name);
    return name;
  }

  /** Creates a queue on a new topic of the same name. @returns its handle */
  async queue(settings) {
    const queue = this.client.queue(await this.topic(), settings);
    await queue.ensure();
    return queue;
  }

  /** Writes `count` records with kafkajs. */
  async write(topic, count, recordOf) {
    const length = Math.ceil(BYTES_A_WRITE / (recordOf(0).value.length + 100));
    for (let first = 0; first < count; first += length) {
      const size = { length: Math.min(length, count - first) };
      await this.producer.send({
        topic,
        messages: Array.from(size, (_, at) => recordOf(first + at)),
      });
    }
  }

  /** Reads `count` records with kafkajs, and passes each to `use`. */
  async read(topic, count, use) {
    const consumer = this.kafka.consumer({ groupId: this.name(), maxWaitTimeInMs: 100 });
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      async eachBatch({ batch }) {
        for (const message of batch.messages) use(message);
        count -= batch.messages.length;
      },
    });
    await until(() => count <= 0);
    await consumer.disconnect();
  }

  /** Adds `count` jobs. */
  add(queue, count, optionsOf) {
    const data = { note: 'x'.repeat(280) };
    return inChunks(count, (n) => queue.add('job', { n, ...data }, optionsOf?.(n)));
  }

  /** Runs a worker until its handler was called `count` times, and the results are saved. */
  async work(queue, count, handler = () => {}, options = {}) {
    const counting = (job) => {
      count -= 1;
      return handler(job);
    };
    const worker = queue.work(counting, { concurrency: 64, onError() {}, ...options });
    await Promise.race([worker, until(() => count <= 0)]);
    await worker.close();
  }

  /** Waits for the end of an operation. */
  async finish(started) {
    const { id } = await started;
    await until(async () => (await this.client.subscriptions.operation(id)).status === 'done', 250);
  }

  /** Runs a program that must succeed, with Millrace's address and key in its environment. */
  async run(program, args, { input, env } = {}) {
    const { url: MILLRACE_URL, apiKey: MILLRACE_API_KEY } = this.access;
    const child = (this.child = spawn(program, args, {
      env: { ...process.env, MILLRACE_URL, MILLRACE_API_KEY, ...env },
    }));
    let errors = '';
    child.stderr.on('data', (text) => (errors += text));
    child.stdout.resume();
    child.stdin.end(input);
    const [code] = await once(child, 'close');
    this.child = undefined;
    if (code !== 0) throw new Error(`${args.join(' ')} has ended with ${code}: ${errors}`);
  }

  /** Runs `millrace` with the words of a line. */
  cli(line, input) {
    const command = join(this.platform.root, 'packages/cli/bin/millrace.mjs');
    return this.run(process.execPath, [command, ...line.split(' ')], { input });
  }

  /** Deletes the subscriptions and topics, so that the next case has an installation at rest. */
  async clear() {
    const list = () => this.platform.call('GET', '/v1/subscriptions');
    for (let page; (page = await list()).data.length > 0;)
      for (const { id } of page.data) await this.client.subscriptions.delete(id, { force: true });
    for (const name of this.#topics.splice(0))
      await this.client.topics.delete(name, { data: 'delete', force: true });
  }

  async close() {
    await Promise.all([this.producer.disconnect(), this.database.end()]);
    await this.platform.remove();
    this.registry.close();
  }
}
