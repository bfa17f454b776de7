import { setFlagsFromString } from 'node:v8';

/**
 * Keeps short-lived events out of V8's old generation: see docs/design/start.md. Call it after the
 * start, because V8 rejects compiled code that was cached under other flags.
 */
export function tuneHeap(): void {
  // The events of a slice live until it is sent. V8 would conclude that events live long, and create
  // them in the old generation, where they keep Kafka's responses in memory.
  setFlagsFromString('--no-allocation-site-pretenuring');
}
