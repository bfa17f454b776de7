import type { ResponseOf } from '@millrace/client';

import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { facts, printable, size, table } from '../text.js';
import { atLeast } from '../values.js';

type Cluster = ResponseOf<'GET', '/v1/cluster'>;

const STATES = 'healthy, under-replicated, below-minimum or offline';

/** Adds `millrace cluster`. The options of its lists are the parameters of their routes. */
export function addCluster(program: Command, session: () => Session): void {
  const cluster = program
    .command('cluster')
    .summary("show Kafka's brokers, quorum and partitions")
    .description(
      'Brokers store the partitions. One broker leads each partition, and followers copy it. The active controller chooses the leaders. These commands need a key with the scope admin.',
    )
    .examples(
      'cluster',
      'cluster partitions orders',
      'cluster topics --sort sizeBytes --order desc',
    );
  const sorted = (name: string, description: string, columns: string) =>
    cluster
      .command(name)
      .description(description)
      .option('--sort <field>', columns)
      .option('--order <direction>', 'asc or desc');
  cluster
    .command('show', { isDefault: true })
    .description('show the brokers, their disks, the controller and the quorum')
    .action(() => show(session()));
  sorted('topics', "list all of Kafka's topics", 'such as state, replicationFactor or sizeBytes')
    .option('--owner <owner>', 'catalog, millrace, kafka or other')
    .option('--state <state>', STATES)
    .action((options) => topics(session(), options));
  sorted('partitions [topic]', 'list leaders and followers', 'such as state, leader or sizeBytes')
    .option('--state <state>', STATES)
    .option('--broker <id>', 'only partitions of which this broker has a copy', atLeast(0))
    .action((topic, options) => partitions(session(), { topic, ...options }));
}

/** Returns a function that passes responses on, and reports each of their omissions once. */
function omissionReporter(session: Session) {
  const reported = new Set<string>();
  return <Body extends Pick<Cluster, 'omissions'>>(body: Body): Body => {
    for (const { detail } of body.omissions) {
      if (!reported.has(detail)) session.note(`note: ${printable(detail)}`);
      reported.add(detail);
    }
    return body;
  };
}

const STORES = { kraft: 'the quorum (KRaft)', zookeeper: 'ZooKeeper' };

const brokerRow = ({ id, disks, ...broker }: Cluster['brokers'][number]) => ({
  broker: id,
  ...broker,
  used: disks?.map((disk) => (disk.isOnline ? size(disk.usedBytes) : 'failed')).join(', '),
  free: disks?.map(({ freeBytes }) => size(freeBytes)).join(', '),
});

async function show(session: Session) {
  const cluster = await session.request('GET', '/v1/cluster');
  const { healthy, underReplicated, belowMinimum, offline } = cluster.partitions;
  const summary = {
    cluster: cluster.id,
    metadata: cluster.metadataStore && `kept by ${STORES[cluster.metadataStore]}`,
    controller: cluster.controller,
    topics: cluster.topicCount,
    partitions: `${healthy} healthy, ${underReplicated} under-replicated, ${belowMinimum} below minimum, ${offline} offline`,
  };
  const nodes = cluster.quorum?.nodes.map(({ id, role, lag, isBehind }) => ({
    quorumNode: id,
    role,
    lag,
    state: isBehind ? 'behind' : 'current',
  }));
  const blocks = [facts(summary, cluster.brokers.map(brokerRow)), ...(nodes ? [table(nodes)] : [])];
  await session.show(cluster, blocks.join('\n\n'));
  for (const warning of cluster.warnings) session.note(`warning: ${warning}`);
  omissionReporter(session)(cluster);
}

function topics(session: Session, options: object) {
  const report = omissionReporter(session);
  return session.list(
    (page) =>
      session.request('GET', '/v1/cluster/topics', { query: { ...options, ...page } }).then(report),
    (topic) => ({
      name: topic.name,
      owner: topic.owner,
      state: topic.state,
      partitions: topic.partitionCount,
      replicas: topic.replicationFactor,
      minInSync: topic.minInSyncReplicas,
      size: size(topic.sizeBytes),
    }),
  );
}

function partitions(session: Session, options: object) {
  const report = omissionReporter(session);
  return session.list(
    (page) =>
      session
        .request('GET', '/v1/cluster/partitions', { query: { ...options, ...page } })
        .then(report),
    ({ topic, partition, state, leader, followers, inSyncReplicas, sizeBytes }) => ({
      topic,
      partition,
      state,
      leader,
      followers: followers.join() || null,
      inSync: inSyncReplicas.join() || null,
      size: size(sizeBytes),
    }),
  );
}
