import { jest } from '@jest/globals';

import type { Chain, Entry } from '../domain/chain.js';
import { SurveyChains } from './survey-chains.js';

const LOG = [
  { messageId: 'a', tenant: 'A' },
  { messageId: 'b', tenant: 'A', causationId: 'a' },
  { messageId: 'x', tenant: 'B', causationId: 'a' },
] as Entry[];

/** @param weight each chain claims so much memory, by the id that was asked */
function setUp(weight: Record<string, number> = {}) {
  const gather = {
    *records(_: unknown, chain: Chain) {
      if (chain.correlationId !== '1042')
        chain.offer(
          LOG.find(({ messageId }) => messageId === chain.askedId)!,
          '1042',
        );
      if (chain.entries.length === 0) for (const entry of LOG) chain.offer(entry, '1042');
      Object.defineProperty(chain.searched, 'size', { value: weight[chain.askedId] ?? 0 });
      yield;
    },
    reminders: () => [],
  };
  const surveys = new SurveyChains(
    gather as never,
    { execute: () => [] } as never,
    { add() {} } as never,
  );
  return (id: string, tenant: string | null = null) => {
    jest.advanceTimersByTime(1);
    return surveys.execute({ tenant } as never, { id }, Date.now());
  };
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe('the surveys of a chain', () => {
  it('share the tree while nothing changes', async () => {
    const ask = setUp();
    const [first, second] = [await ask('a'), await ask('a')];
    expect(second.survey).not.toBe(first.survey);
    expect(second.survey!.nodes).toBe(first.survey!.nodes);
  });

  it('share the chain between message ids, but not between owners or keys', async () => {
    const ask = setUp();
    const { chain } = await ask('a');
    expect((await ask('b')).chain).toBe(chain);
    expect((await ask('x')).chain).not.toBe(chain);
    expect((await ask('b', 'A')).chain).not.toBe(chain);
  });

  it("drop another tenant's finished survey before a running one", async () => {
    const ask = setUp({ x: 1e6 });
    await ask('a', 'A');
    expect((await ask('x', 'B')).survey).toBeDefined();
  });

  it('finish the oldest one if the running ones do not fit', async () => {
    const ask = setUp({ a: 2e6, x: 1e6 });
    const both = await Promise.all([ask('a', 'A'), ask('x', 'B')]);
    expect(both.map(({ survey }) => survey !== undefined)).toEqual([true, false]);
  });
});
