import { attributeRulesOf, type AttributeSources } from '#model/topics/attribute-sources.js';
import { attributesByRules } from '#model/topics/record-attributes.generated.js';
import { attributeStarts } from './header-mode.js';

const at = (offset: number) => ({
  kafkaTopicId: 'T',
  offsets: { 0: offset },
  leaderEpochs: { 0: 1 },
  time: offset * 100,
});
const none = { tenantFrom: null, typeFrom: null };
const given = { ...none, tenantFrom: { header: 't' } };
const set = { ...given, attributesSince: attributeStarts(none, ['tenant'], at(5)) };

/** Undefined: the record's value may be taken for an event. */
function read(topic: AttributeSources, offset: number, topicId = 'T', timestamp = 0) {
  const rules = attributeRulesOf(topic, { topicId, partition: 0 });
  const record = { offset, leaderEpoch: 1, timestamp, value: null };
  return rules && attributesByRules(rules, record, [{ name: 't', value: Buffer.from('acme') }]);
}

it.each([{ header: 'other' }, null])('keeps data as data after a change to %j', (tenantFrom) => {
  const changed = (topic: typeof given) => ({
    tenantFrom,
    attributesSince: attributeStarts(topic, ['tenant'], at(9)),
  });
  expect([4, 5, 8].map((offset) => read(changed(set), offset))).toEqual([undefined, {}, {}]);
  expect(read(changed(given), 0)).toEqual({});
});

it("opens none of a mirror's history to a tenant, but all records of a recreated topic", () => {
  expect(read(set, 7, 'U', 499)).toEqual({});
  expect(read(set, 0, 'U', 500)).toEqual({ tenant: 'acme' });
  expect(read(given, 0, 'U', -1)).toEqual({ tenant: 'acme' });
});
