import { existsSync, readFileSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';

import { processLimits } from '#lib/quota/capacities.js';
import { MIB } from '#lib/quota/units.js';

/** Three semi-spaces, as the start scripts set them. */
const YOUNG_BYTES = 48 * MIB;
/** Other programs may fill most of a large machine without any harm. */
const MAX_MACHINE_RESERVE_BYTES = 128 * MIB;

/** The room below one limit of memory. Traffic and a restart need the reserve. */
export interface MemorySpace {
  readonly limit: 'heap' | 'container' | 'machine';
  readonly freeBytes: number;
  readonly reserveBytes: number;
}

/** The limit of V8's old generation. V8 reports only the sum of both generations. */
export function oldLimitOf(heapLimitBytes: number, memoryBytes: number): number {
  const [rest, half] = [heapLimitBytes - YOUNG_BYTES, memoryBytes / 2];
  // Without flags, it has half of a small memory, and the young generation is smaller.
  return rest < half && half < heapLimitBytes ? half : rest;
}

const HEAP_BYTES = getHeapStatistics().heap_size_limit;
const OLD_BYTES = oldLimitOf(HEAP_BYTES, processLimits().memoryBytes);
/** Without room for the young generation, V8 spends most of its time on full collections. */
const HEAP_RESERVE_BYTES = Math.max(OLD_BYTES * 0.15, HEAP_BYTES - OLD_BYTES);

/** The room in V8's old generation. Garbage counts as used. */
export function heapSpace(): MemorySpace {
  const used = getHeapSpaceStatistics()
    .filter((space) => !space.space_name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
  return { limit: 'heap', freeBytes: OLD_BYTES - used, reserveBytes: HEAP_RESERVE_BYTES };
}

const textOf = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : undefined);

/**
 * The room in this process's cgroup, which includes the embedded servers. Node's own figures would
 * count the page cache as used, and take a mere reservation for a limit.
 * @returns undefined if the cgroup has no limit
 */
export function containerSpace(read = textOf): MemorySpace | undefined {
  const groups = read('/proc/self/cgroup') ?? '';
  const inVersion1 = /^\d+:memory:(.*)/m.exec(groups)?.[1];
  const root = inVersion1 ? '/sys/fs/cgroup/memory' : '/sys/fs/cgroup';
  const own = inVersion1 ?? /^0::(.*)/m.exec(groups)?.[1] ?? '';
  // A container may see the host's name of its group, and its own files at the root.
  const file = (name: string) => read(`${root}${own}/${name}`) ?? read(`${root}/${name}`);
  const stat = file('memory.stat') ?? '';
  const field = (name: string) => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(stat)?.[1] ?? 0);
  const [bytes, used] = inVersion1
    ? [field('hierarchical_memory_limit'), field('total_rss') + field('total_shmem')]
    : [Number(file('memory.max')), field('anon') + field('shmem')];
  if (!(bytes > 0 && bytes < totalmem())) return undefined;
  return { limit: 'container', freeBytes: bytes - used, reserveBytes: bytes / 10 };
}

/** The room in the machine and the container. Only Linux says how much of its cache it can free. */
export function systemSpaces(): readonly MemorySpace[] {
  if (process.platform !== 'linux') return [];
  const reserveBytes = Math.min(totalmem() / 10, MAX_MACHINE_RESERVE_BYTES);
  const machine = { limit: 'machine', freeBytes: freemem(), reserveBytes } as const;
  return [machine, containerSpace()].filter((space) => space !== undefined);
}
