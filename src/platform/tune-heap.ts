import { setFlagsFromString } from 'node:v8';

/**
 * Sets the flags of V8 that bound the memory under load: see ADR 158. Call it after the start,
 * because V8 rejects compiled code that was cached under other flags.
 */
export function tuneHeap(): void {
  // The events of a slice live until it is sent. V8 would conclude that events live long, and create
  // them in the old generation, where they keep Kafka's responses in memory.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // On a machine with much memory, V8 lets the heap grow to four times its live objects.
  if (!process.execArgv.some((flag) => flag.startsWith('--heap-growing-percent')))
    setFlagsFromString('--heap-growing-percent=50');
}
