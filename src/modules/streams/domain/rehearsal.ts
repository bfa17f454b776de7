import type { CloudEvent } from '#model/events/cloud-event.js';
import { failureMessages } from '#model/events/transform/transform.errors.js';
import { transformFailureOf, type CompiledTransform } from '#model/events/transform/transform.js';

/** The possible effects of a transform on an event. */
export const effects = ['failed', 'changed', 'unchanged'] as const;

const SHOWN_BYTES = 64 * 1024;

/** An event's payload before and after a transform. Text keeps the digits of numbers. */
export interface Rehearsal {
  readonly effect: (typeof effects)[number];
  readonly failure: string | null;
  readonly before: string | null;
  readonly after: string | null;
  readonly isTruncated: boolean;
}

/** Shapes an event as a delivery would. Missing and binary data have no text. */
export function rehearse(
  { shape, render }: CompiledTransform,
  event: CloudEvent,
  topic: string,
): Rehearsal {
  const shaped = shape(event);
  const bytesOf = ({ data }: CloudEvent) => (data?.kind === 'bytes' ? undefined : data?.bytes);
  const result = transformFailureOf(shaped) ?? render?.(shaped, topic) ?? bytesOf(shaped);
  const isFailed = typeof result === 'string';
  const [before, after] = [bytesOf(event), isFailed ? undefined : result];
  const isSame = before && after ? before.equals(after) : before === after;
  return {
    effect: isFailed ? 'failed' : isSame ? 'unchanged' : 'changed',
    failure: isFailed ? failureMessages[result] : null,
    before: before?.toString('utf8', 0, SHOWN_BYTES) ?? null,
    after: after?.toString('utf8', 0, SHOWN_BYTES) ?? null,
    isTruncated: Math.max(before?.length ?? 0, after?.length ?? 0) > SHOWN_BYTES,
  };
}
