import { setImmediate as nextTurn } from 'node:timers/promises';

import { withCause, withChain } from './cause.js';
import type { Cause, NewEvent } from './events.js';

const causeWith = (event: Cause['event']): Cause => ({ messageId: 'm', event });
const linkOf = (event: NewEvent) => withChain(event).extensions;
const link = (correlationid: string, causationid = 'm') => ({ correlationid, causationid });

describe("an event's cause", () => {
  it.each<[string, Cause['event'], NewEvent, object | undefined]>([
    ['names the chain, if it was the first', {}, {}, link('m')],
    ['passes its chain on', { correlationid: 'c' }, {}, link('c')],
    ['passes no overlong id on', { correlationid: 'c'.repeat(257) }, {}, link('m')],
    ['passes no invalid id on', { correlationid: 'a\nb' }, {}, link('m')],
    ['may be in another chain', { correlationid: 'c' }, { correlationId: 'd' }, link('d')],
    ['can be named', {}, { cause: { messageId: 'n', event: {} } }, link('n', 'n')],
    ['can be none', {}, { cause: null }, undefined],
    ['yields to extensions', {}, { extensions: link('x', 'y') }, link('x', 'y')],
    ["is never another tenant's", { tenant: 'red' }, { tenant: 'blue' }, {}],
    ["may be its own tenant's", { tenant: 'red' }, { tenant: 'red' }, link('m')],
    ["may be the operator's", {}, { tenant: 'red' }, link('m')],
  ])('%s', async (_, handled, published, expected) => {
    expect(await withCause(causeWith(handled), () => linkOf(published))).toEqual(expected);
  });

  it('does not outlive its handler in a timer', async () => {
    const later = () => nextTurn().then(() => linkOf({}));
    expect(await withCause(causeWith({}), later)).toEqual(link('m'));
    const [left] = await withCause(causeWith({}), () => [later()]);
    expect(await left).toBeUndefined();
  });

  it.each([{ cause: 'm' }, { cause: { messageId: 'm' } }, { correlationId: '' }])(
    'cannot be %j',
    (event) => expect(() => linkOf(event as NewEvent)).toThrow('The event is invalid'),
  );
});
