import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';

import { hasExited } from '#platform/supervised-process.js';
import { call } from '../crash/support/rest.js';
import type { TcpProxy } from '../crash/support/tcp-proxy.js';
import { eventually } from '../support/eventually.js';
import type { ClientProbe } from './client-probe.js';
import type { Deployment } from './deployment.js';
import { TOPIC } from './flows.js';

/** Longer than the session of a consumer group. */
const OUTAGE_MS = 12_000;
/** The time after which a load balancer gives a silent server up. */
const HEALTH_CHECK_MS = 3_000;
/** The time in which the database's address leads to a replica that is not promoted yet. */
const READ_ONLY_MS = 2_000;

/**
 * Breaks something, and puts it right again.
 * @param untilFlow waits until events flow. A fault that calls it lasts until then.
 */
type Fault = (
  deployment: Deployment,
  untilFlow: () => Promise<void>,
  probe: ClientProbe,
) => Promise<void>;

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

/** The faults by name, in the order of a whole run. docs/reference/fault-tests.md describes them. */
export const faults: Readonly<Record<string, Fault>> = {
  'rolling-restart': (deployment, _, probe) =>
    probe.during(async () => {
      await probe.measure('no change', async () => {});
      for (const name of ['first', 'second']) {
        const { senior } = deployment;
        await probe.measure(`the ${name} leaves`, () => deployment.shutDown(senior));
        await probe.measure(`the ${name} joins`, async () => {
          await senior.start();
          await deployment.putIn(senior);
        });
      }
    }),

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
    await postgres.crash();
    await postgres.restart();
  },

  'promote-replica': async ({ postgres, postgresProxy }, untilFlow) => {
    await postgresProxy.goAway('is silent');
    await postgres.crash();
    await pause(HEALTH_CHECK_MS);
    postgresProxy.leadTo(postgres.replica.port);
    await postgresProxy.comeBack('is silent');
    await pause(READ_ONLY_MS);
    await postgres.promote();
    await untilFlow();
    await postgres.addReplica();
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
