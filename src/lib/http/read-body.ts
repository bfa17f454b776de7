import type { Readable } from 'node:stream';

const GROWTH = 2;

/** The limits of one body. */
export interface BodyLimits {
  readonly maxBytes: number;
  readonly withinMs: number;
  /** Gets the size so far, after each chunk. @returns whether to go on */
  readonly admits: (bytes: number) => boolean;
}

/** Why a body was not read to its end. */
export type BodyFault = 'too-large' | 'too-slow' | 'not-admitted' | 'aborted';

/** Reads a body, and stops at the first limit that it exceeds. Never rejects. */
export function readBody(stream: Readable, limits: BodyLimits): Promise<Buffer | BodyFault> {
  if (stream.destroyed) return Promise.resolve('aborted');
  return new Promise((resolve) => {
    // Not a list of the chunks: one of a single byte takes a hundred times its size in memory.
    let buffer: Buffer = Buffer.alloc(0);
    let bytes = 0;
    const onData = (chunk: Buffer): void => {
      const needed = bytes + chunk.length;
      if (needed > limits.maxBytes) return finish('too-large');
      if (!limits.admits(needed)) return finish('not-admitted');
      if (needed > buffer.length)
        buffer = Buffer.concat([buffer], Math.max(needed, bytes * GROWTH));
      bytes += chunk.copy(buffer, bytes);
    };
    const onEnd = (): void => finish(buffer.subarray(0, bytes));
    const onClose = (): void => finish('aborted');
    const timer = setTimeout(() => finish('too-slow'), limits.withinMs);
    const finish = (result: Buffer | BodyFault): void => {
      clearTimeout(timer);
      stream.off('data', onData).off('end', onEnd).off('close', onClose);
      resolve(result);
    };
    stream.on('data', onData).on('end', onEnd).on('close', onClose);
  });
}
