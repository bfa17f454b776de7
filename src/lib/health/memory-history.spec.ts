import { MemoryHistory } from './memory-history.js';

const heap = (freeBytes: number) => ({ limit: 'heap', freeBytes, reserveBytes: 100 }) as const;
const container = (freeBytes: number) => ({ ...heap(freeBytes), limit: 'container' }) as const;

describe('the history of memory', () => {
  let history: MemoryHistory;
  beforeEach(() => void (history = new MemoryHistory()));

  it.each([
    [200, 'fine'],
    [199, 'low'],
    [100, 'low'],
    [99, 'full'],
  ])('follows the tightest limit: %i free is %s', (free, state) => {
    history.collected(heap(900));
    history.record([heap(900), container(free)], 0);
    expect(history.state()).toBe(state);
  });

  it('ignores a burst until it lasts, and sees its end at once', () => {
    const stateAfter = (free: number, at: number) => {
      history.record([container(free)], at);
      return history.state();
    };
    expect(stateAfter(500, 0)).toBe('fine');
    expect(stateAfter(10, 29_000)).toBe('fine');
    expect(stateAfter(10, 30_000)).toBe('full');
    expect(stateAfter(500, 31_000)).toBe('fine');
  });

  it('counts growth of the heap only if it survives a collection', () => {
    history.collected(heap(500));
    history.record([heap(10)], 60_000);
    expect(history.state()).toBe('fine');
    history.collected(heap(10));
    history.record([heap(10)], 120_000);
    expect(history.state()).toBe('full');
  });

  it('counts definitions at once, until a reading shows that they are smaller', () => {
    history.collected(heap(500));
    history.record([heap(500)], 0);
    history.add(450);
    expect(history.state()).toBe('full');
    history.record([heap(10)], 1);
    expect(history.spaces()).toMatchObject([heap(50)]);
    history.record([heap(300)], 2);
    expect(history.spaces()).toMatchObject([heap(300)]);
  });
});
