import { containerSpace, oldLimitOf } from './memory-space.js';

const MIB = 1024 ** 2;

it.each([
  [524, 1024, 512],
  [560, 1024, 512],
  [304, 1024, 256],
  [4144, 24_000, 4096],
])('a heap of %i MiB in %i MiB has an old generation of %i MiB', (heap, memory, old) => {
  expect(oldLimitOf(heap * MIB, memory * MIB)).toBe(old * MIB);
});

describe('the room in a container', () => {
  const version1 = (limit: string) => ({
    '/proc/self/cgroup': '4:memory:/docker/abc\n0::/\n',
    '/sys/fs/cgroup/memory/memory.stat': `hierarchical_memory_limit ${limit}\ntotal_cache 700\ntotal_rss 300\ntotal_shmem 50\n`,
  });
  const version2 = (limit: string) => ({
    '/proc/self/cgroup': '0::/millrace.service\n',
    '/sys/fs/cgroup/memory.stat': 'anon 9000\n',
    '/sys/fs/cgroup/millrace.service/memory.max': `${limit}\n`,
    '/sys/fs/cgroup/millrace.service/memory.stat': 'anon 300\nfile 700\nshmem 50\n',
  });
  const spaceOf = (files: Record<string, string>) => containerSpace((path) => files[path]);

  it.each([version1('1000'), version2('1000')])('includes the page cache (%#)', (files) => {
    expect(spaceOf(files)).toEqual({ limit: 'container', freeBytes: 650, reserveBytes: 100 });
  });

  it.each([version1('9223372036854771712'), version2('max'), {}])(
    'may be unlimited (%#)',
    (files) => {
      expect(spaceOf(files)).toBeUndefined();
    },
  );
});
