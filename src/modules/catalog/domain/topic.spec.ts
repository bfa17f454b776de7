import type { TopicInput } from '#model/topics/topic-state.js';
import {
  configsOfNew,
  isAsIntended,
  newTopicSettings,
  planKafkaChange,
  requireSameInKafka,
} from './topic-change.js';
import { requireNewTopicName, requireTopicName } from './topic-name.js';
import { differs, withFacts, type KafkaFacts, type Topic } from './topic.js';

const facts: KafkaFacts = {
  kafkaTopicId: 'id-1',
  partitions: 4,
  replicationFactor: 1,
  retentionSeconds: 604_800,
  retentionBytes: -1,
  maxMessageBytes: 1_048_588,
  segmentMs: 60_480_000,
  segmentBytes: 2 ** 30,
};
const intent = (input: TopicInput = {}): Topic => ({
  copiedHeaders: null,
  ...newTopicSettings(input),
  uid: 'u',
  name: 'orders',
  status: 'creating',
  managed: true,
  kafkaTopicId: null,
  missing: false,
  version: 1,
  createdAt: new Date(0),
});
const code = (wanted: string): Error => expect.objectContaining({ code: wanted }) as Error;
const plan = (input: TopicInput, maxEventBytes = 1_000_000) =>
  planKafkaChange('orders', input, facts, maxEventBytes);

describe('topic names', () => {
  const invalid = code('TOPICS.NAME_INVALID');
  const plain = ['a', '0', 'orders.v1', 'a_b-c', 'millrace', 'x'.repeat(64)];
  const foreign = ['Orders_V2', '.a', '-a', '...', '_a', 'x'.repeat(65), 'Z'.repeat(249)];

  it.each([...plain, ...foreign])('may be %s, which Kafka allows', (name) => {
    expect(() => requireTopicName(name, 'test.')).not.toThrow();
  });

  it.each(['', '.', '..', '__x', 'millrace.x', 'test.x', 'a b', 'a/b', 'x'.repeat(250), 'ü'])(
    'must not be %j',
    (name) => {
      expect(() => requireTopicName(name, 'test.')).toThrow(invalid);
    },
  );

  it('have a stricter rule for new topics', () => {
    for (const name of plain) expect(() => requireNewTopicName(name)).not.toThrow();
    for (const name of foreign) expect(() => requireNewTopicName(name)).toThrow(invalid);
  });
});

describe('a new topic', () => {
  const usual = { 'cleanup.policy': 'delete', 'max.message.bytes': '1048588' };

  it('has 4 partitions, accepts events without a key, and otherwise has the broker’s defaults', () => {
    expect(intent()).toMatchObject({ partitions: 4, replicationFactor: null });
    expect(configsOfNew(intent())).toEqual(usual);
  });

  it('converts its settings to Kafka configs', () => {
    const topic = intent({ retentionSeconds: 60, retentionBytes: -1, maxEventBytes: 2_000_000 });
    expect(configsOfNew(topic)).toEqual({
      ...usual,
      'retention.ms': '60000',
      'retention.bytes': '-1',
      'max.message.bytes': '2048588',
      'segment.ms': '10000',
      'segment.bytes': '1073741824',
    });
    expect(configsOfNew(intent({ retentionSeconds: -1 }))).toMatchObject({ 'retention.ms': '-1' });
  });

  it('differs from one with the same name that another program has created', () => {
    expect(isAsIntended(intent(), facts)).toBe(true);
    expect(isAsIntended(intent({ partitions: 5 }), facts)).toBe(false);
    expect(isAsIntended(intent({ retentionSeconds: 1 }), facts)).toBe(false);
    expect(isAsIntended(intent({ maxEventBytes: 2_000_000 }), facts)).toBe(false);
  });
});

describe('a change of a managed topic', () => {
  it('does not change Kafka without need', () => {
    const same = { partitions: 4, replicationFactor: 1, retentionSeconds: 604_800 };
    expect(plan(same)).toEqual({ configs: {} });
    expect(plan({ enforceSchemas: true })).toEqual({ configs: {} });
  });

  it('sets the requested configs', () => {
    expect(plan({ retentionSeconds: 60, retentionBytes: 5 })).toEqual({
      configs: {
        'retention.ms': '60000',
        'retention.bytes': '5',
        'segment.ms': '10000',
        'segment.bytes': '1048588',
      },
    });
    expect(plan({}, 5_000_000)).toEqual({ configs: { 'max.message.bytes': '5048588' } });
  });

  it.each([
    ['a longer retention', { retentionSeconds: 1e6 }, {}, { 'segment.ms': '100000000' }],
    ['no retention', { retentionSeconds: -1 }, {}, { 'segment.ms': '604800000' }],
    ['a limit of bytes', { retentionBytes: 1e9 }, {}, { 'segment.bytes': '100000000' }],
    ['an unchanged retention', {}, { segmentMs: 604_800_000 }, { 'segment.ms': '60480000' }],
    ['smaller ones by the operator', {}, { segmentMs: 5, segmentBytes: 2e6 }, {}],
    [
      'larger events',
      { maxEventBytes: 5e6 },
      { retentionBytes: 1e6, segmentBytes: 1_048_588 },
      { 'segment.bytes': '5048588' },
    ],
  ])('fits the segments to %s', (_, input: TopicInput, now, segments) => {
    const { configs } = planKafkaChange('t', input, { ...facts, ...now }, input.maxEventBytes ?? 1);
    expect(Object.entries(configs).filter(([name]) => name.startsWith('segment.'))).toEqual(
      Object.entries(segments),
    );
  });

  it('adds partitions only if the request allows reordering', () => {
    expect(() => plan({ partitions: 8 })).toThrow(code('TOPICS.REORDER_NOT_ALLOWED'));
    expect(() => plan({ partitions: 8 })).toThrow('a debounced key can end with its older event');
    expect(plan({ partitions: 8, allowReorder: true })).toEqual({ partitions: 8, configs: {} });
    const fewer = { partitions: 3, allowReorder: true };
    expect(() => plan(fewer)).toThrow(code('TOPICS.PARTITIONS_CANNOT_SHRINK'));
  });

  it('cannot change the replication factor', () => {
    expect(() => plan({ replicationFactor: 3 })).toThrow(code('TOPICS.REPLICATION_FIXED'));
  });
});

describe('an adopted topic', () => {
  it('accepts only its current settings in Kafka', () => {
    expect(() => requireSameInKafka('orders', { partitions: 4 }, facts)).not.toThrow();
    expect(() =>
      requireSameInKafka('orders', { partitions: 8, allowReorder: true }, facts),
    ).toThrow(code('TOPICS.NOT_MANAGED'));
  });
});

describe('facts from Kafka', () => {
  const topic = withFacts({ ...intent(), status: 'active' }, facts);

  it('change nothing if they are already known', () => {
    expect(differs(topic, withFacts(topic, facts))).toBe(false);
    expect(differs(topic, { ...topic, version: 9 })).toBe(false);
  });

  it.each([true, false])('mark a replacement as ours only by its own segments (%s)', (managed) => {
    const segments = {
      retentionSeconds: 36_000,
      segmentMs: 3_600_000,
      inheritsSegmentMs: !managed,
    };
    expect(withFacts(topic, { ...facts, ...segments, kafkaTopicId: 'id-2' })).toMatchObject({
      managed,
    });
  });

  it('show that a topic was deleted or created again', () => {
    expect(withFacts(topic, undefined)).toEqual({ ...topic, missing: true });
    const again = withFacts({ ...topic, missing: true }, { ...facts, kafkaTopicId: 'id-2' });
    expect(again).toMatchObject({ kafkaTopicId: 'id-2', missing: false });
    expect(differs(topic, again)).toBe(true);
  });
});
