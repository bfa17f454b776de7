import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { topicErrorOf } from '#kafka/client/admin/topic-errors.js';
import type { LogAdmin } from '#kafka/client/event-log.js';
import { LogForbidden } from '#kafka/client/log.errors.js';
import { allContracts } from '#kafka/contracts/index.js';
import { InternalTopics, purposeOf, type TopicPurpose } from './internal-topics.js';

type Configs = Readonly<Record<string, string>>;

/** Topics and the configs that are set on them. */
class FakeAdmin {
  mayChange = true;
  partitions = 1;
  defaults: Configs = {};
  policy: (configs: Configs) => number = () => ErrorCode.NONE;

  constructor(readonly topics: Map<string, Configs>) {}

  listTopics = async () => [...this.topics.keys()];
  describeTopic = async () => ({ partitions: Array.from({ length: this.partitions }) });
  ownTopicConfigs = async (name: string) => this.topics.get(name)!;
  topicConfigs = async (name: string) => ({ ...this.defaults, ...this.topics.get(name) });

  async validateTopic({ name, configs }: { name: string; configs: Configs }): Promise<void> {
    const error = topicErrorOf(name, this.policy(configs), '');
    if (error) throw error;
  }

  async createTopic(topic: { name: string; configs: Configs }): Promise<void> {
    await this.validateTopic(topic);
    this.topics.set(topic.name, topic.configs);
  }

  async setTopicConfigs(name: string, configs: Configs): Promise<void> {
    if (!this.mayChange) throw new LogForbidden('AlterConfigs', name);
    this.topics.set(name, { ...this.topics.get(name), ...configs });
  }
}

/** The configs after `ensure`; undefined: none. `before` are the present ones, if it exists. */
async function ensured(purpose: TopicPurpose, before?: Configs): Promise<Configs | undefined> {
  const admin = new FakeAdmin(new Map(before && [['t', before]]));
  await new InternalTopics(admin as unknown as LogAdmin).ensure(new Map([['t', purpose]]));
  return admin.topics.get('t');
}

describe('topics between modules', () => {
  it.each<[TopicPurpose, string]>([
    ['state', 'compact'],
    ['events', 'delete'],
    ['replies', 'delete'],
    ['dead-letters', 'delete'],
  ])('for %s do not depend on the defaults of the broker', async (purpose, policy) => {
    expect(await ensured(purpose)).toMatchObject({
      'cleanup.policy': policy,
      'compression.type': 'producer',
      'message.timestamp.type': 'LogAppendTime',
      'max.message.bytes': expect.any(String),
    });
  });

  it('that an operator has created get missing configs, and keep those that are set', async () => {
    const changed = { 'retention.ms': '1', 'max.message.bytes': '2' };
    expect(await ensured('events', changed)).toEqual({
      ...(await ensured('events')),
      ...changed,
    });
  });

  it('are used as they are if they cannot be changed, unless state would expire', async () => {
    const admin = new FakeAdmin(new Map([['t', {}]]));
    admin.mayChange = false;
    const topics = new InternalTopics(admin as unknown as LogAdmin);
    admin.defaults = { 'cleanup.policy': 'delete' };
    await expect(topics.ensure(new Map([['t', 'state']]))).rejects.toThrow(
      'cleanup.policy=compact',
    );
    admin.defaults = { 'cleanup.policy': 'compact' };
    await expect(topics.ensure(new Map([['t', 'state']]))).resolves.toBeUndefined();
  });

  it.each<TopicPurpose>([
    'requests',
    'requests-with-events',
    'commands',
    'management-commands',
    'broadcasts',
    'replies',
  ])('for %s keep records for an hour, in segments that end sooner', async (purpose) => {
    expect(await ensured(purpose)).toMatchObject({
      'retention.ms': '3600000',
      'segment.ms': '600000',
    });
  });

  it('lose internal requests for size, but no command and no domain event', async () => {
    for (const contract of allContracts) {
      if (contract.kind !== 'event' && contract.kind !== 'request') continue;
      const isInternal = contract.kind === 'request' && contract.access === 'internal';
      const configs = await ensured(purposeOf(contract));
      expect([contract.name, configs!['retention.bytes']]).toEqual([
        contract.name,
        isInternal ? '67108864' : '-1',
      ]);
    }
  });

  it("keep the operator's limit of bytes", async () => {
    const own = { 'retention.bytes': '-1' };
    expect(await ensured('replies', { ...own })).toMatchObject(own);
  });

  it("for a caller's replies get a limit of bytes", async () => {
    const admin = new FakeAdmin(new Map([['t', { 'retention.ms': '3600000' }]]));
    await new InternalTopics(admin as unknown as LogAdmin).limitRetention('t');
    expect(admin.topics.get('t')).toMatchObject({ 'retention.bytes': '67108864' });
  });

  it.each([undefined, {}])('let old state and domain events go in time (%j)', async (before) => {
    expect(await ensured('state', before)).toMatchObject({ 'max.compaction.lag.ms': '900000' });
    expect(await ensured('events', before)).toMatchObject({ 'segment.ms': '21600000' });
  });

  it('for commands keep the retention that an operator has set', async () => {
    const week = { 'retention.ms': '604800000' };
    expect(await ensured('requests', week)).toMatchObject(week);
    expect(await ensured('requests', { ...week, 'segment.ms': '600000' })).toMatchObject(week);
    expect(await ensured('requests', { 'retention.ms': '5' })).toMatchObject({
      'retention.ms': '5',
    });
  });

  it('for requests with events take usual records if Kafka allows no large ones', async () => {
    const admin = new FakeAdmin(new Map());
    admin.policy = (configs) =>
      Number(configs['max.message.bytes']) > 8e6 ? ErrorCode.INVALID_CONFIG : ErrorCode.NONE;
    await new InternalTopics(admin as unknown as LogAdmin).ensure(
      new Map([['t', 'requests-with-events']]),
    );
    expect(admin.topics.get('t')).toEqual(await ensured('requests'));
  });

  it('lose no config because a broker starts late', async () => {
    const admin = new FakeAdmin(new Map());
    const codes = [ErrorCode.POLICY_VIOLATION, ErrorCode.INVALID_REPLICATION_FACTOR];
    admin.policy = () => codes.shift() ?? ErrorCode.NONE;
    const topics = new InternalTopics(admin as unknown as LogAdmin);
    const ensure = () => topics.ensure(new Map([['t', 'replies']]));
    await expect(ensure()).rejects.toThrow('Start all brokers');
    await ensure();
    expect(admin.topics.get('t')).toEqual(await ensured('replies'));
  });

  it.each<[TopicPurpose, keyof typeof ErrorCode, string]>([
    ['events', 'POLICY_VIOLATION', 'rejected'],
    ['events', 'INVALID_REPLICATION_FACTOR', 'fulfilled'],
    ['dead-letters', 'POLICY_VIOLATION', 'fulfilled'],
  ])('end a start only if it cannot succeed (%s, %s)', async (purpose, code, status) => {
    const admin = new FakeAdmin(new Map());
    admin.policy = () => ErrorCode[code];
    const topics = new InternalTopics(admin as unknown as LogAdmin);
    await expect(topics.ensure(new Map([['t', purpose]]))).rejects.toThrow(code);
    expect(await Promise.allSettled([topics.assertNoneRefused()])).toMatchObject([{ status }]);
  });

  it('may have more partitions only if a group reads them', async () => {
    const admin = new FakeAdmin(new Map([['t', {}]]));
    admin.partitions = 3;
    const ensure = (purpose: TopicPurpose) =>
      new InternalTopics(admin as unknown as LogAdmin).ensure(new Map([['t', purpose]]));
    await ensure('events');
    await ensure('management-commands');
    await expect(ensure('replies')).rejects.toMatchObject({ code: 'TRANSPORT.TOPIC_MISSHAPEN' });
  });

  it('for states must be compacted', async () => {
    await expect(ensured('state', { 'cleanup.policy': 'delete' })).rejects.toMatchObject({
      code: 'TRANSPORT.TOPIC_MISSHAPEN',
    });
  });
});
