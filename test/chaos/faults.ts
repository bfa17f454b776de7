import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';

import { hasExited } from '#platform/supervised-process.js';
import { call } from '../crash/support/rest.js';
import type { TcpProxy } from '../crash/support/tcp-proxy.js';
import { eventually } from '../support/eventually.js';
import type { Deployment } from './deployment.js';
import { TOPIC } from './traffic.js';

/** Longer than the session of a consumer group. */
const OUTAGE_MS = 12_000;
/** The time after which a load balancer gives a silent instance up. */
const HEALTH_CHECK_MS = 3_000;

/**
 * Breaks something, and puts it right again.
 * @param untilFlow waits until events flow. A fault that calls it lasts until then.
 */
type Fault = (deployment: Deployment, untilFlow: () => Promise<void>) => Promise<void>;

/** A broker that leads a partition of the topic, if possible not the one that leads the quorum. */
async function partitionLeader(deployment: Deployment): Promise<number> {
  const controller = await deployment.untilWhole();
  const path = `/v1/cluster/partitions?topic=${TOPIC}`;
  const { data } = await call<{ data: { leader: number }[] }>(deployment, 'GET', path);
  return data.find(({ leader }) => leader !== controller)?.leader ?? controller;
}

const killBroker =
  (choose: (deployment: Deployment) => Promise<number>): Fault =>
  async (deployment, untilFlow) => {
    const id = await choose(deployment);
    deployment.nodes.signal(id, 'SIGKILL');
    await untilFlow();
    deployment.nodes.startNode(id);
  };

/** Drops all bytes in both directions, and then resets the connections. */
async function cut(proxies: readonly TcpProxy[]): Promise<void> {
  for (const proxy of proxies) await proxy.goAway('is silent');
  await pause(OUTAGE_MS);
  for (const proxy of proxies) await proxy.comeBack('is silent');
}

/** With a limit of 0, each write of the process to a file fails. Unlike a mount, it needs no root. */
function limitFileSize(pid: number, bytes: 0 | 'unlimited'): void {
  execFileSync('prlimit', [`--pid=${pid}`, `--fsize=${bytes}:`]);
}

/** The faults by name, in the order of a whole run. docs/reliability.md describes them. */
export const faults: Readonly<Record<string, Fault>> = {
  'kill-millrace': async (deployment, untilFlow) => {
    const { senior } = deployment;
    await senior.stop('SIGKILL');
    await deployment.takeOut(senior);
    await untilFlow();
    await senior.start();
    await deployment.putIn(senior);
  },

  'freeze-millrace': async (deployment, untilFlow) => {
    const { senior } = deployment;
    senior.freeze();
    await pause(HEALTH_CHECK_MS);
    await deployment.takeOut(senior);
    await untilFlow();
    senior.thaw();
    await deployment.putIn(senior);
  },

  'kill-controller': killBroker((deployment) => deployment.untilWhole()),

  'kill-leader': killBroker(partitionLeader),

  'cut-kafka': ({ kafkaProxies }) => cut(kafkaProxies),

  'cut-postgres': ({ postgresProxy }) => cut([postgresProxy]),

  'restart-postgres': async ({ postgres }) => {
    const former = postgres.pid()!;
    // An immediate shutdown: the next start must recover from the WAL.
    process.kill(former, 'SIGQUIT');
    await eventually(postgres.pid, (pid) => pid !== undefined && pid !== former);
  },

  'full-disk': async (deployment, untilFlow) => {
    const { nodes, instances } = deployment;
    const id = await partitionLeader(deployment);
    for (const { pid } of [nodes.processOf(id), ...instances]) limitFileSize(pid!, 0);
    await pause(OUTAGE_MS);
    for (const { pid } of instances) limitFileSize(pid, 'unlimited');
    // Apache Kafka ends a broker that cannot write.
    await eventually(() => hasExited(nodes.processOf(id)), Boolean);
    await untilFlow();
    nodes.startNode(id);
  },
};
