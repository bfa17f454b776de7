/**
 * The three nodes of Apache Kafka from the profile `cluster` of docker-compose.yml, without Docker.
 * They get free ports and temporary folders, and also a SASL listener that checks permissions.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { freePorts, GUARDED, kafkaJars, loginModules } from './apache-kafka.mjs';

const IDS = [1, 2, 3];
const COMPOSE_FILE = join(import.meta.dirname, '../../docker-compose.yml');
const { services } = parse(readFileSync(COMPOSE_FILE, 'utf8'), { merge: true, maxAliasCount: -1 });
const HEAP = services['kafka-1'].environment.KAFKA_HEAP_OPTS.split(' ');
const SMALL_JVM = [...HEAP, '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
/** The tests add these settings to the profile. They cannot replace one of its own. */
const ADDED = [
  ...GUARDED,
  loginModules(),
  // Once 50 connections wait, a frozen broker would accept no more, which is easier to notice.
  'socket.listen.backlog.size=4096',
  'offsets.topic.num.partitions=3',
  'transaction.state.log.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
];

/**
 * Stands in for Docker's network.
 * @returns a function that replaces the profile's addresses in a text by local ones
 */
function localNetwork(ports) {
  const local = new Map();
  for (const name of IDS.map((id) => `kafka-${id}`)) {
    for (const [, port] of services[name].environment.KAFKA_LISTENERS.matchAll(/\/\/:(\d+)/g))
      local.set(`${name}:${port}`, `127.0.0.1:${ports.pop()}`);
    for (const [host, published, target] of services[name].ports.map((each) => each.split(':')))
      local.set(`${host}:${published}`, local.get(`${name}:${target}`));
  }
  return (text) =>
    text.replaceAll(/[\w.-]+:\d+/g, (address) => {
      if (local.get(address) === undefined) throw new Error(`No node listens on ${address}.`);
      return local.get(address);
    });
}

/** See three-nodes.d.mts. */
export class ThreeNodes {
  #children = new Set();
  #nodes = new Map();
  #directory;
  #jars;

  async start(advertise = async (port) => port) {
    this.#jars = await kafkaJars();
    this.#directory = await mkdtemp(join(tmpdir(), 'millrace-three-nodes-'));
    const ports = await freePorts(4 * IDS.length);
    this.localize = localNetwork(ports);
    const nodes = IDS.map((id) => ({ id, sasl: ports.pop() }));
    for (const node of nodes) node.advertised = await advertise(node.sasl);
    const { KAFKA_BROKERS } = services['cluster-millrace'].environment;
    this.addresses = this.localize(KAFKA_BROKERS).split(',');
    this.saslAddresses = nodes.map(({ advertised }) => `127.0.0.1:${advertised}`);
    await Promise.all(nodes.map((node) => this.#format(node)));
    for (const id of IDS) this.startNode(id);
  }

  startNode(id) {
    this.#nodes.set(id, this.java('kafka.Kafka', this.#configOf(id)));
  }

  processOf(id) {
    return this.#nodes.get(id);
  }

  signal(id, signal) {
    this.#nodes.get(id).kill(signal);
  }

  get javaOptions() {
    return [...SMALL_JVM, '-cp', `${this.#jars}/*`];
  }

  java(...args) {
    return this.#spawn(args, process.env);
  }

  #spawn(args, env) {
    const child = spawn('java', [...this.javaOptions, ...args], { stdio: 'ignore', env });
    this.#children.add(child);
    return child.once('exit', () => this.#children.delete(child));
  }

  async stop() {
    const ended = [...this.#children].map((child) => once(child, 'exit'));
    for (const child of this.#children) child.kill('SIGKILL');
    await Promise.all(ended);
    if (this.#directory) await rm(this.#directory, { recursive: true, force: true });
  }

  #configOf(id) {
    return join(this.#directory, String(id), 'server.properties');
  }

  #environmentOf({ id, sasl, advertised }) {
    const env = { PATH: process.env.PATH };
    for (const [name, value] of Object.entries(services[`kafka-${id}`].environment))
      env[name] = this.localize(value.replaceAll('//:', `//kafka-${id}:`));
    env.KAFKA_LOG_DIRS = join(this.#directory, String(id), 'data');
    env.KAFKA_LISTENERS += `,SASL_PLAINTEXT://127.0.0.1:${sasl}`;
    env.KAFKA_ADVERTISED_LISTENERS += `,SASL_PLAINTEXT://127.0.0.1:${advertised}`;
    env.KAFKA_LISTENER_SECURITY_PROTOCOL_MAP += ',SASL_PLAINTEXT:SASL_PLAINTEXT';
    return env;
  }

  /** Runs the class with which the image writes its properties and formats its storage. */
  async #format(node) {
    const { id } = node;
    const final = join(this.#directory, String(id));
    const mounted = join(final, 'added');
    await mkdir(mounted, { recursive: true });
    const added = [...ADDED, `broker.rack=rack-${id}`];
    await writeFile(join(mounted, 'server.properties'), added.join('\n'));
    const folders = Object.entries({ default: mounted, mounted, final }).map(
      ([name, folder]) => `--${name}-configs-dir=${folder}`,
    );
    const setup = ['kafka.docker.KafkaDockerWrapper', 'setup', ...folders];
    const [code] = await once(this.#spawn(setup, this.#environmentOf(node)), 'exit');
    if (code !== 0) throw new Error(`Formatting the storage of node ${id} ended with ${code}.`);
  }
}
