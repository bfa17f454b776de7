/** An Apache Kafka of three nodes, each a broker and a controller, that checks permissions. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, GUARDED, kafkaJars, properties } from './apache-kafka.mjs';

const IDS = [1, 2, 3];
const CLUSTER_ID = 'bWlsbHJhY2UtdGhyZWUtMQ';
const SMALL_JVM = ['-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const DEFAULTS = [
  ...GUARDED,
  'auto.create.topics.enable=false',
  'default.replication.factor=3',
  'min.insync.replicas=2',
  'offsets.topic.replication.factor=3',
  'offsets.topic.num.partitions=3',
  'share.coordinator.state.topic.replication.factor=3',
  'share.coordinator.state.topic.num.partitions=1',
  'log.cleaner.dedupe.buffer.size=4000000',
  // A busy machine must neither cause elections nor end a node that starts first.
  'controller.quorum.fetch.timeout.ms=6000',
  'initial.broker.registration.timeout.ms=300000',
];

/** See three-nodes.d.mts. */
export class ThreeNodes {
  #children = new Set();
  #nodes = new Map();
  #directory;
  #jars;

  async start(advertise = async (port) => port) {
    this.#jars = await kafkaJars();
    this.#directory = await mkdtemp(join(tmpdir(), 'millrace-three-nodes-'));
    const ports = await freePorts(3 * IDS.length);
    const nodes = IDS.map((id) => ({
      id,
      port: ports.pop(),
      sasl: ports.pop(),
      controller: ports.pop(),
    }));
    for (const node of nodes) node.advertised = await advertise(node.sasl);
    this.addresses = nodes.map(({ port }) => `127.0.0.1:${port}`);
    this.saslAddresses = nodes.map(({ advertised }) => `127.0.0.1:${advertised}`);
    const voters = nodes.map(({ id, controller }) => `${id}@127.0.0.1:${controller}`).join();
    await Promise.all(nodes.map((node) => this.#format(node, voters)));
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

  java(...args) {
    const child = spawn('java', [...SMALL_JVM, '-cp', `${this.#jars}/*`, ...args], {
      stdio: 'ignore',
    });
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
    return join(this.#directory, `${id}.properties`);
  }

  async #format({ id, advertised, ...ports }, voters) {
    const quorum = ['controller.quorum.bootstrap.servers=', `controller.quorum.voters=${voters}`];
    const listeners = `advertised.listeners=PLAINTEXT://127.0.0.1:${ports.port},SASL_PLAINTEXT://127.0.0.1:${advertised}`;
    const defaults = [...DEFAULTS, ...quorum, listeners, `node.id=${id}`, `broker.rack=rack-${id}`];
    const directory = join(this.#directory, String(id));
    await writeFile(this.#configOf(id), properties({ directory, defaults, ...ports }));
    const format = [
      'kafka.tools.StorageTool',
      'format',
      '-t',
      CLUSTER_ID,
      '-c',
      this.#configOf(id),
    ];
    const [code] = await once(this.java(...format), 'exit');
    if (code !== 0) throw new Error(`Formatting the storage of node ${id} ended with ${code}.`);
  }
}
