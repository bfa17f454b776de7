/** Apache Kafka with ZooKeeper, on loopback. The Maven artifacts of Kafka before 4.0 include both. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, untilListening } from './apache-kafka.mjs';
import { mavenJars } from './cached-tools.mjs';

const JVM = ['-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
/** The brokers have the ids from 1 on. */
const ZOOKEEPER = 0;

/** See zookeeper-cluster.d.mts. */
export class ZooKeeperCluster {
  #running = new Map();
  #directory;
  #jars;
  #ports;

  async start(version, count, settings = []) {
    this.#jars = await mavenJars(`kafka-server-${version}`, [
      `org.apache.kafka:kafka_2.13:${version}`,
    ]);
    this.#directory = await mkdtemp(join(tmpdir(), 'millrace-zookeeper-'));
    this.#ports = await freePorts(count + 1);
    this.addresses = this.#ports.slice(1).map((port) => `127.0.0.1:${port}`);
    await this.#configure(ZOOKEEPER, [
      'clientPortAddress=127.0.0.1',
      `clientPort=${this.#ports[ZOOKEEPER]}`,
      `dataDir=${this.#directory}/zookeeper`,
      'admin.enableServer=false',
      'forceSync=no',
    ]);
    await this.startNode(ZOOKEEPER);
    const starts = this.addresses.map(async (address, at) => {
      await this.#configure(at + 1, [
        `broker.id=${at + 1}`,
        `listeners=PLAINTEXT://${address}`,
        `log.dirs=${this.#directory}/${at + 1}`,
        `zookeeper.connect=127.0.0.1:${this.#ports[ZOOKEEPER]}`,
        `default.replication.factor=${count}`,
        `min.insync.replicas=${Math.min(2, count)}`,
        `offsets.topic.replication.factor=${count}`,
        'offsets.topic.num.partitions=3',
        'group.initial.rebalance.delay.ms=0',
        ...settings,
      ]);
      await this.startNode(at + 1);
    });
    await Promise.all(starts);
  }

  async startNode(id) {
    const main =
      id === ZOOKEEPER ? 'org.apache.zookeeper.server.ZooKeeperServerMain' : 'kafka.Kafka';
    const args = [...JVM, '-cp', `${this.#jars}/*`, main, this.#configOf(id)];
    const child = spawn('java', args, { stdio: 'ignore' });
    this.#running.set(id, child);
    child.once('exit', () => this.#running.delete(id));
    await untilListening(child, this.#ports[id]);
  }

  async kill(id) {
    const child = this.#running.get(id);
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  async stop() {
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id)));
    if (this.#directory) await rm(this.#directory, { recursive: true, force: true });
  }

  #configure(id, lines) {
    return writeFile(this.#configOf(id), lines.join('\n'));
  }

  #configOf(id) {
    return join(this.#directory, `${id}.properties`);
  }
}
