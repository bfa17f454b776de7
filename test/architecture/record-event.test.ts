/** The client makes the job of a record from Kafka itself. It must name it as Millrace does. */
import * as fc from 'fast-check';

import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { messageId } from '#model/events/message-id.js';
import { addedHeaders } from '#model/topics/attribute-sources.js';
import { attributesByRules } from '#model/topics/record-attributes.generated.js';
import { eventOf, messageIdOf } from '../../packages/client/src/kafka/record-event.js';
import { cases } from '../support/property-cases.js';

const text = fc.constantFrom('a', '/shop', 'ü', 'a b', '', '\n', '%zz', '%20', '1.0');
const member = fc.oneof({ arbitrary: text, weight: 5 }, fc.constantFrom(null, 7, {}));
const envelope = fc.record(
  {
    specversion: fc.constantFrom('1.0', '1.0', '0.3'),
    id: member,
    source: member,
    type: member,
    tenant: member,
    correlationid: text,
    data: fc.constant(1),
  },
  { requiredKeys: ['specversion', 'id', 'source', 'type'] },
);
const value = fc.oneof(
  fc.constantFrom(
    null,
    Buffer.from('{"specversion"'),
    Buffer.from('["specversion"]'),
    Buffer.from([255]),
  ),
  fc
    .tuple(fc.constantFrom('', '', ' ', '\0\0\0\0\x07'), envelope)
    .map(([start, json]) => Buffer.from(start + JSON.stringify(json))),
);
const header = fc.oneof(
  fc.tuple(
    fc.constantFrom(
      'ce_id',
      'ce_source',
      'ce_type',
      'ce_tenant',
      'ce_Odd',
      'ce_correlationid',
      'millrace-correlationid',
      'other',
    ),
    text,
  ),
  fc.tuple(
    fc.constantFrom('content-type'),
    fc.constantFrom('application/json', 'text/plain', 'application/cloudevents+json'),
  ),
);

const rule = fc
  .record({ offset: fc.constantFrom(9, 10) })
  .chain((start) => fc.constantFrom({ header: 'other', ...start }, { field: 'id', ...start }));
const someRules = fc.option(
  fc.record({ tenant: rule, type: rule, data: fc.constant({ offset: 0 }) }, { requiredKeys: [] }),
  {
    nil: undefined,
    freq: 2,
  },
);

it("gives a record from Kafka Millrace's message id, type, key, tenant and chain", () => {
  const key = fc.constantFrom(null, Buffer.from('k'), Buffer.from([0, 255]));
  const name = { topic: 'orders', partition: 2 };
  return fc.assert(
    fc.property(
      key,
      value,
      fc.array(header, { maxLength: 3 }),
      someRules,
      (keyBytes, bytes, pairs, rules) => {
        const headers = pairs.map(([own, content]) => ({ name: own, value: Buffer.from(content) }));
        const record = { key: keyBytes, value: bytes };
        const found =
          rules &&
          attributesByRules(
            rules,
            { offset: 9, leaderEpoch: 4, timestamp: 1, value: bytes },
            headers,
          );
        const theirs = fromRecord({
          ...name,
          ...record,
          headers: found ? [...addedHeaders('orders', found), ...headers] : headers,
          topicId: 'T',
          offset: 9,
          leaderEpoch: 4,
          timestamp: 1,
        });
        const byName = Object.entries(Object.groupBy(headers, (each) => each.name)).map(
          ([own, all]) => [own, all!.map((each) => each.value)],
        );
        const message = {
          ...record,
          headers: Object.fromEntries(byName),
          offset: '9',
          leaderEpoch: 4,
          timestamp: '1',
        };
        const ours = eventOf(name, message, { topicId: 'T', ignoresHeaders: false, rules });
        expect([
          messageIdOf('orders', ours),
          ours.type,
          ours.partitionkey,
          ours.tenant,
          ours.correlationid,
        ]).toEqual([
          messageId('orders', theirs),
          theirs.type,
          theirs.partitionkey,
          theirs.tenant,
          theirs.extensions['correlationid'],
        ]);
      },
    ),
    { numRuns: cases(5_000) },
  );
});
