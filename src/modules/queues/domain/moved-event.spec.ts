import type { CloudEvent } from '#model/events/cloud-event.js';
import { disclosureProblem, movedEvent, wouldLoop } from './moved-event.js';

const eventOf = (extensions: CloudEvent['extensions'], tenant?: string): CloudEvent => ({
  specversion: '1.0',
  id: '1',
  source: '/test',
  type: 'test',
  tenant,
  extensions,
});

describe('a moved event', () => {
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
