import type { Readable } from 'node:stream';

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
    const chunks: Buffer[] = [];
    let bytes = 0;
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > limits.maxBytes) finish('too-large');
      else if (!limits.admits(bytes)) finish('not-admitted');
    };
    const onEnd = (): void => finish(Buffer.concat(chunks, bytes));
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
