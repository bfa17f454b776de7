import type { State } from './change.js';
import type { Definitions, TopicDefinition } from './definitions.js';
import { plan } from './plan.js';

const ignore = { cloudEventsHeaders: 'ignore' } as const;
const trust = { cloudEventsHeaders: 'trust' } as const;
const reader = { subscriptions: { it: { topic: 'items', kind: 'queue' } } } as const;
const source = { sources: { it: { topic: 'items', provider: 'github' } } };
const queueWith = (queue: object) => ({
  subscriptions: { it: { topic: 'a', kind: 'queue', queue } },
});

/** Plans a change of the topic `items`, and a new entity `it` whose dry run had this result. */
function planned(
  present: TopicDefinition,
  wanted: TopicDefinition,
  more: object,
  rehearsal: object = { result: {} },
) {
  const dependents = {
    present: new Map(),
    rehearsals: new Map([['it', rehearsal]]),
    ofSurplusTopics: [],
  };
  const state = {
    topics: new Map([['items', { name: 'items', retentionSeconds: 600, ...present }]]),
    schemas: [],
    subscriptions: dependents,
    schedules: dependents,
    sources: dependents,
  } as unknown as State;
  const { changes, refusals } = plan(
    { topics: { items: wanted }, ...more } as Definitions,
    state,
    {},
  );
  return { changes, refused: refusals.map(({ message }) => message).join('\n') };
}

describe('a plan with a topic that ignores headers', () => {
  it('changes the topic before it creates a subscription', () => {
    expect(planned(trust, ignore, reader)).toMatchObject({
      changes: [{ kind: 'topic' }, { kind: 'subscription' }],
      refused: '',
    });
  });

  it.each([
    [trust, { ...ignore, retentionSeconds: 60 }],
    [ignore, { ...trust, retentionSeconds: 60 }],
    [ignore, { ...trust, requireTenant: true }],
  ])('refuses a subscription that would read before %j becomes %j', (present, wanted) => {
    expect(planned(present, wanted, reader).refused).toContain('it: It would read items before');
    expect(planned(present, wanted, {}).refused).toBe('');
  });

  it.each([
    source,
    { schedules: { it: { topic: 'items', everySeconds: 60 } } },
    queueWith({ deadLetterTopic: 'items' }),
    queueWith({ outcomeTopic: 'items' }),
  ])('refuses to publish there: %j', (more) => {
    expect(planned(trust, ignore, more).refused).toContain('it: The topic items ignores');
  });

  it('lets a source publish there once the topic uses the headers again', () => {
    const code = 'CATALOG.HEADERS_IGNORED';
    expect(planned(ignore, trust, source, { code })).toMatchObject({
      changes: [{ kind: 'topic' }, { kind: 'source', awaits: code }],
      refused: '',
    });
    const late = { ...trust, retentionSeconds: 60 };
    expect(planned(ignore, late, source, { code }).refused).toContain(code);
  });
});
