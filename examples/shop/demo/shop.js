import { mkdtempSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Millrace } from '@millrace/client';
import { Client } from 'pg';
import { inherited } from '../../demo-support.mjs';
import { freePorts } from './ports.js';
import { Program } from './program.js';
import { wire } from './wiring.js';

const SERVICES = ['orders', 'kafka/orders', 'payments', 'mail', 'reports', 'analytics', 'live'];
/** The services whose file has another name. */
const FILES = { payments: 'payments/dist/main', analytics: 'analytics/orders' };
const ROOT = join(import.meta.dirname, '../../..');

/** The services, their Postgres and a Millrace, with all data in one temporary folder. */
export class Shop {
  /** By name, in the order of their first starts. */
  programs = {};
  /** A client with the admin key. */
  admin;
  #folder = mkdtempSync(join(tmpdir(), 'millrace-shop-'));
  #ports;
  #postgresUrl;

  /**
   * @param run an AbortController that ends the demo
   * @param brokers the addresses of a Kafka; default: the embedded broker
   */
  constructor(run, brokers) {
    this.brokers = brokers;
    this.run = run;
  }

  /** Starts everything. Call `close` even if it fails. */
  async open() {
    this.#ports = await freePorts(['millrace', 'kafka', ...SERVICES]);
    await Promise.all([this.#startPostgres(), this.#startMillrace()]);
    const secrets = await wire(this.admin, `${this.url('mail')}/hook`, this.run.signal);
    await Promise.all(SERVICES.map((name) => this.#startService(name, secrets[name])));
  }

  /** The names of the programs that are not ready yet. */
  starting() {
    return Object.keys(this.programs).filter((name) => !this.programs[name].isReady);
  }

  /** Stops every program and removes the data. */
  async close() {
    for (const program of Object.values(this.programs).toReversed()) await program.stop();
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 10 });
  }

  /** The address of Millrace or of a service. */
  url = (name) => `http://127.0.0.1:${this.#ports[name]}`;

  /** The file with Millrace's admin key. */
  keyFile = join(this.#folder, 'millrace/admin.key');

  /** Returns the rows of one statement in a service's database. */
  async query(database, sql) {
    const client = new Client(this.#databaseUrl(database));
    await client.connect();
    try {
      return (await client.query(sql)).rows;
    } finally {
      await client.end();
    }
  }

  #databaseUrl = (name) => new URL(`/${name}`, this.#postgresUrl).href;

  #start(name, path, { env, ...options }) {
    const settings = { ...options, env: { ...inherited, ...env } };
    this.programs[name] = new Program(this.run, join(ROOT, path), settings);
    return this.programs[name].start();
  }

  async #startPostgres() {
    const folder = join(this.#folder, 'database');
    await this.#start('postgres', 'scripts/postgres.mjs', { args: [folder] });
    this.#postgresUrl = await readFile(join(folder, 'url'), 'utf8');
    for (const name of ['orders', 'payments', 'analytics'])
      await this.query('postgres', `CREATE DATABASE ${name}`);
  }

  async #startMillrace() {
    const env = {
      MILLRACE_DATA_DIR: join(this.#folder, 'millrace'),
      MILLRACE_FILES_DIR: join(this.#folder, 'files'),
      MILLRACE_HTTP_PORT: this.#ports.millrace,
      ...(this.brokers
        ? { KAFKA_BROKERS: this.brokers, MILLRACE_KAFKA_PREFIX: `shop-${Date.now()}.` }
        : { MILLRACE_KAFKA_PORT: this.#ports.kafka, MILLRACE_KAFKA_LOGIN: 'false' }),
      MILLRACE_HTTP_ALLOW_ORIGINS: `${this.url('live')},http://localhost:${this.#ports.live}`,
      MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_LOG_LEVEL: 'warn',
    };
    await this.#start('millrace', 'dist/main.js', { env });
    const key = await readFile(this.keyFile, 'utf8');
    this.admin = new Millrace({ url: this.url('millrace'), apiKey: key.trim() });
  }

  #startService(name, secrets) {
    return this.#start(name, `examples/shop/${FILES[name] ?? name}.js`, {
      execArgv: ['--import', import.meta.resolve('./end-with-demo.js')],
      env: {
        PORT: this.#ports[name],
        MILLRACE_URL: this.url('millrace'),
        KAFKA_BROKERS: this.brokers ?? `127.0.0.1:${this.#ports.kafka}`,
        DATABASE_URL: this.#databaseUrl(name),
        SALES_DIR: join(this.#folder, 'files/sales/reports'),
        ...secrets,
      },
    });
  }
}
