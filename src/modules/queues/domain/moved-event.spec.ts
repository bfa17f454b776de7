import type { CloudEvent } from '#model/events/cloud-event.js';
import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';
import {
  copiedTenantProblem,
  disclosureProblem,
  movedEvent,
  movedRecord,
  withEarlierMove,
  wouldLoop,
} from './moved-event.js';

const eventOf = (extensions: CloudEvent['extensions'], tenant?: string): CloudEvent => ({
  specversion: '1.0',
  id: '1',
  source: '/test',
  type: 'test',
  tenant,
  extensions,
});

describe('a moved event', () => {
  it("stays if its key is not its headers', unless the topic trusts those", () => {
    const event = { ...eventOf({}, 'acme'), partitionkey: 'acme' };
    const withKey = (key: string) => ({ key: Buffer.from(key), event });
    expect(copiedTenantProblem(withKey('globex'), {})).toContain('may be copied');
    expect(copiedTenantProblem(withKey('globex'), { cloudEventsHeaders: 'trust' })).toBeUndefined();
    expect(copiedTenantProblem(withKey('acme'), {})).toBeUndefined();
  });

  it("leaves the operator's queue only for a topic that hides the same fields", () => {
    const route = { topic: 'a', target: 'b', tenant: null };
    const hiding = { customerTransform: { omit: ['cost'] } };
    expect(disclosureProblem(eventOf({}, 'red'), route, hiding, {})).toMatch(
      /same customerTransform/,
    );
    expect(disclosureProblem(eventOf({}, 'red'), route, hiding, hiding)).toBeUndefined();
    expect(disclosureProblem(eventOf({}), route, hiding, {})).toBeUndefined();
  });

  it.each([
    ['4', 6],
    ['-1', 2],
    ['2147483647', 2],
  ])('with the count %s has %d after two deliveries', (deadletterdeliveries, sum) => {
    const { extensions } = movedEvent(
      eventOf({ deadletterdeliveries }),
      { id: 'jobs', topic: 'a' },
      2,
    );
    expect(extensions).toMatchObject({ deadlettersource: 'jobs', deadletterdeliveries: sum });
  });

  it.each([
    [{}, 'red', false],
    [{ deadlettersource: 'jobs' }, 'red', true],
    [{ deadlettersource: 'jobs' }, 'blue', false],
  ])('with %j, of %s, loops in a circle that red closes: %s', (extensions, tenant, loops) => {
    const routes = [
      { topic: 'a', target: 'b', tenant: null },
      { topic: 'b', target: 'c', tenant: null },
      { topic: 'c', target: 'a', tenant: 'red' },
    ];
    const from = (name: string) => routes.filter(({ topic }) => topic === name);
    expect(wouldLoop(eventOf(extensions, tenant), routes[0]!, from)).toBe(loops);
  });
});

describe('a moved record', () => {
  const place = { topic: 'a', partition: 0, offset: 7, timestamp: 1, key: null, value: null };
  const move = (event: CloudEvent, target: object, headers: readonly KafkaHeader[] = []) => {
    const moved = movedEvent(withEarlierMove(event, headers), { id: 'jobs', topic: 'a' }, 2);
    return movedRecord({ ...place, headers }, moved, 'Secret.', target).headers;
  };
  const valuesOf = (headers: readonly KafkaHeader[], suffix: string) =>
    headers.filter(({ name }) => name.endsWith(suffix)).map(({ value }) => String(value));

  it.each([
    [undefined, {}, ['Secret.']],
    [undefined, { openToTenants: true }, []],
    [undefined, { portal: true }, []],
    ['red', {}, []],
  ])('of the tenant %s has in a topic with %j the errors %j', (tenant, target, errors) => {
    expect(valuesOf(move(eventOf({}, tenant), target), 'error')).toEqual(errors);
  });

  it('adds up its deliveries, and loses the error of its earlier move', () => {
    const headers = move(eventOf({}), { portal: true }, move(eventOf({}), {}));
    expect([valuesOf(headers, 'deliveries'), valuesOf(headers, 'error')]).toEqual([['4'], []]);
  });
});
