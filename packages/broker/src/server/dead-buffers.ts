const COLLECT_AFTER_BYTES = 4 * 1024 * 1024;

let passedBytes = 0;

/**
 * Counts bytes that were received or sent. V8 lets tens of megabytes of dead buffers pile up. Under
 * Node's `--expose-gc`, this frees them earlier. The heap is small, so a collection is short.
 */
export function countTraffic(bytes: number): void {
  if (globalThis.gc === undefined || (passedBytes += bytes) < COLLECT_AFTER_BYTES) return;
  passedBytes = 0;
  globalThis.gc();
}
