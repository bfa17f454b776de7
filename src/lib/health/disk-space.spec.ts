import { defaultReserveOf, diskStateOf } from './disk-space.js';

const GB = 1e9;

describe('a disk', () => {
  it.each([
    [100, 11, 'fine'],
    [100, 10, 'low'],
    [100, 0.5, 'full'],
    [4_000, 21, 'fine'],
    [0.4, 0.2, 'fine'],
    [0.4, 0.12, 'low'],
    [0.4, 0.1, 'full'],
  ])('of %d GB with %d GB free is %s', (total, free, state) => {
    const space = { totalBytes: total * GB, freeBytes: free * GB };
    expect(diskStateOf(space, defaultReserveOf(space))).toBe(state);
  });
});
