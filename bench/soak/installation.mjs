/** Two instances behind a load balancer, on a broker and a Postgres that outlive their restarts. */
import { once } from 'node:events';
import { Agent, createServer, request as send } from 'node:http';
import { pipeline } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { Millrace } from '@millrace/client';
import kafkajs from 'kafkajs';
import { Client } from 'pg';
import { connect } from '../support/embedded-database.mjs';
import { Platform } from '../webhooks/platform.mjs';

export const RETENTION_SECONDS = 300;
const PREFIX = 'millrace.';
const ATTEMPTS = 60;

export class Installation {
  instances = [];
  /** The calls that had to be sent again. */
  retries = 0;
  #restarting;
  #turn = 0;
  #agent = new Agent({ keepAlive: true, timeout: 4_000 });
  #balancer = createServer({ keepAliveTimeout: 0 }, (...exchange) => this.#forward(...exchange));

  /** @param options of `Platform.create` for the instances, and their number */
  async start({ count = 2, root, variables: given } = {}) {
    // This Millrace only keeps the embedded servers up. It has its own database and prefix.
    this.servers = await Platform.create({
      without: ['KAFKA_BROKERS', 'DATABASE_URL'],
      variables: { MILLRACE_MODULES: 'access' },
    });
    const admin = await connect(this.servers, 'public');
    for (const name of ['millrace', 'shop']) await admin.query(`CREATE DATABASE ${name}`);
    await admin.end();
    const { environment } = this.servers;
    this.postgres = `postgres://${admin.user}:${encodeURIComponent(admin.password)}@127.0.0.1:${admin.port}`;
    this.broker = `127.0.0.1:${environment.MILLRACE_KAFKA_PORT}`;
    this.apiKey = environment.MILLRACE_ADMIN_KEY;
    const variables = {
      KAFKA_BROKERS: this.broker,
      DATABASE_URL: `${this.postgres}/millrace`,
      MILLRACE_ADMIN_KEY: this.apiKey,
      MILLRACE_FILES_DIR: environment.MILLRACE_FILES_DIR,
      MILLRACE_KAFKA_PREFIX: PREFIX,
      MILLRACE_ATTEMPTS_BYTES: '10000000',
      MILLRACE_AUDIT_ENTRIES: '1000',
      // The embedded Postgres allows 80, and the saga needs some too.
      MILLRACE_DATABASE_CONNECTIONS: '26',
      ...given,
    };
    this.options = { root, variables };
    while (this.instances.length < count) this.instances.push(await Platform.create(this.options));
    await once(this.#balancer.listen(0, '127.0.0.1'), 'listening');
    this.origin = `http://127.0.0.1:${this.#balancer.address().port}`;
    const onRetry = ({ error }) => this.#noteRetry(error);
    this.client = new Millrace({ url: this.origin, apiKey: this.apiKey, onRetry });
    await this.#shortenRetentions();
  }

  async remove() {
    this.#balancer.close().closeAllConnections();
    await Promise.all(this.instances.map((instance) => instance.remove()));
    await this.servers?.remove();
  }

  async restart(index, signal) {
    const instance = (this.#restarting = this.instances[index]);
    instance.child.kill(signal);
    await once(instance.child, 'exit');
    await instance.start();
    this.#restarting = undefined;
  }

  /** Runs `work` with a connection to the database `millrace` or `shop`. */
  async inDatabase(name, work) {
    const database = new Client(`${this.postgres}/${name}`);
    await database.connect();
    return work(database).finally(() => database.end());
  }

  /** Sends a request again after a 503 or a broken connection, as clients do. */
  async fetch(path, options) {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const response = await fetch(this.origin + path, options);
        const [{ ok, status }, text] = [response, await response.text()];
        if (status === 503) throw new Error(`${path}: ${text}`);
        return { ok, status, text, isRepeat: attempt > 1 };
      } catch (error) {
        if (attempt === ATTEMPTS) throw error;
        this.#noteRetry(error);
        await pause(1_000);
      }
    }
  }

  /** One REST call that must succeed. A repeat may find that the first attempt has done its work. */
  call = async (method, path, body) => {
    const headers = { authorization: `Bearer ${this.apiKey}` };
    if (body) headers['content-type'] = 'application/json';
    const request = { method, headers, body: JSON.stringify(body) };
    const { ok, status, text, isRepeat } = await this.fetch(path, request);
    const isDone = isRepeat && status === { DELETE: 404, POST: 409 }[method];
    if (!ok && !isDone) throw new Error(`${method} ${path}: ${status} ${text}`);
    return text ? JSON.parse(text) : undefined;
  };

  #noteRetry(error) {
    this.retries += 1;
    if (!this.#restarting) console.error(`Retrying: ${error.message}`);
  }

  #forward(request, response) {
    const ready = this.instances.filter((each) => each !== this.#restarting);
    if (ready.length === 0) return void response.destroy();
    const { origin } = ready[(this.#turn += 1) % ready.length];
    const { method, headers, url } = request;
    const breakOff = (error) => error && response.destroy();
    const upstream = send(origin + url, { method, headers, agent: this.#agent }, (answer) => {
      response.writeHead(answer.statusCode, answer.headers).flushHeaders();
      pipeline(answer, response, breakOff);
    });
    request.pipe(upstream).on('error', breakOff);
    response.on('close', () => response.writableFinished || upstream.destroy());
  }

  /** Shortens the retention of the internal topics, as an operator may. Compaction stays as it is. */
  async #shortenRetentions() {
    const { Kafka, ConfigResourceTypes, ConfigSource, logLevel } = kafkajs;
    const admin = new Kafka({ brokers: [this.broker], logLevel: logLevel.NOTHING }).admin();
    const type = ConfigResourceTypes.TOPIC;
    const short = { 'retention.ms': RETENTION_SECONDS * 1000, 'segment.ms': 60_000 };
    await admin.connect();
    try {
      for (const topic of (await admin.listTopics()).filter((name) => name.startsWith(PREFIX))) {
        const { resources } = await admin.describeConfigs({ resources: [{ type, name: topic }] });
        const configEntries = resources[0].configEntries
          .filter(({ configSource }) => configSource === ConfigSource.TOPIC_CONFIG)
          .map(({ configName: name, configValue }) => ({
            name,
            value: String(short[name] ?? configValue),
          }));
        if (configEntries.some(({ name }) => name === 'retention.ms'))
          await admin.alterConfigs({ resources: [{ type, name: topic, configEntries }] });
      }
    } finally {
      await admin.disconnect();
    }
  }
}
