describe('a timeline in the console', () => {
  it.each([
    [false, 3, 3000],
    [true, 3, 15_000],
    [false, 0, false],
    [false, 1000, false],
  ])('ended: %s, with %i events, refreshes: %s', async (ended, events, expected) => {
    // The client reads the page's address when it loads.
    Object.assign(globalThis, { location: { origin: 'http://localhost' } });
    const { timelineQuery } = await import('./queries');
    const interval = timelineQuery('a', {}, () => {}).refetchInterval as (query: object) => unknown;
    expect(interval({ state: { data: { ended, totals: { events } } } })).toBe(expected);
  });
});
