import { decodeHandover, encodeHandover, type Handover } from './handover.js';
import { decodeMark, encodeMark } from './mark.js';

const mark = {
  source: 'kafka',
  queue: 'abcd1234',
  epoch: 3,
  mustWait: false,
  offset: 70,
  until: 90,
  unfinished: [[70, 5]],
} as const;
const whole: Handover = {
  ...mark,
  isClean: true,
  readFrom: 0,
  naming: { topicId: '7f3a9c52-1d4e-4b8a-9e61-2c5d8f0b7a13', ignoresHeaders: true },
  alsoFinished: [[71, 0xffffff]],
};

describe("a mark's end", () => {
  it("is read back, also with the characters that Confluent's client adds and drops", () => {
    const text = encodeHandover(whole);
    for (const stored of [text, `${text}0a1b2c3d`, text.slice(0, -1)])
      expect(decodeHandover(70, stored)).toEqual(whole);
  });

  it('is ignored by a reader of plain marks, and a plain mark counts as a crash', () => {
    expect(decodeMark(70, encodeHandover(whole))).toEqual(mark);
    expect(decodeHandover(70, encodeMark(mark))).toEqual({
      ...mark,
      isClean: false,
      alsoFinished: [],
    });
  });

  it("fits into Kafka's metadata with any number of keys", () => {
    const many = Array.from({ length: 5_000 }, (_, at) => [2 ** 40 + at, 0xffffff] as const);
    const large = {
      ...whole,
      offset: 2 ** 40,
      until: 2 ** 41,
      unfinished: many,
      alsoFinished: many,
    };
    expect(encodeHandover(large).length).toBeLessThan(4_096 - 9);
  });
});

it("passes on a topic's rules for plain records, also before a random end", () => {
  const rules = { tenant: { field: 'a b;c', offset: 3 } };
  const ruled = { ...whole, naming: { topicId: 'T', ignoresHeaders: false, rules } };
  expect(decodeHandover(70, `${encodeHandover(ruled)}0f3a`)?.naming).toEqual(ruled.naming);
});
