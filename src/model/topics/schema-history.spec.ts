import { checkingAt, keptVersions, versionAt } from './schema-history.js';
import type { SchemaState, TopicState } from './topic-state.js';

const at = (offset: number) => ({
  kafkaTopicId: 'T',
  offsets: { 0: offset },
  leaderEpochs: { 0: 1 },
  time: offset * 100,
});
const record = (offset: number, more = {}) => ({
  topicId: 'T',
  partition: 0,
  leaderEpoch: 1,
  offset,
  timestamp: 0,
  ...more,
});

it('judges a record by the settings that were on when it was written', () => {
  const topic = { schemasSince: { check: at(5), enforce: at(8) } } as unknown as TopicState;
  expect([4, 5, 8].map((offset) => checkingAt(topic, record(offset)))).toEqual([
    undefined,
    'check',
    'enforce',
  ]);
  expect(checkingAt(topic, record(0, { leaderEpoch: 2 }))).toBe('enforce');
  const inMirror = (timestamp: number) => checkingAt(topic, record(9, { topicId: 'U', timestamp }));
  expect([499, 500, 800].map(inMirror)).toEqual([undefined, 'check', 'enforce']);
  expect(checkingAt({ enforceSchemas: true } as TopicState, record(9))).toBeUndefined();
});

it('finds the version of its time, and accepts a record whose version is forgotten', () => {
  const large = { description: 'x'.repeat(200_000) };
  const versions = [3, 2, 1].map((version) => ({
    version,
    schema: large,
    since: at(version * 10),
  }));
  const state = {
    version: 4,
    schema: false,
    since: at(40),
    earlier: versions,
  } as unknown as SchemaState;
  expect([9, 10, 39, 40].map((offset) => versionAt(state, record(offset))?.version)).toEqual([
    undefined,
    1,
    3,
    4,
  ]);
  const cut = { ...state, earlier: keptVersions(versions) };
  expect([29, 30].map((offset) => versionAt(cut, record(offset))?.schema)).toEqual([true, large]);
});
