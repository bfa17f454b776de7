import { requireThat, type Logger } from '../errors.js';
import type { CallOptions } from '../http/handle.js';
import type { QueueSettings } from '../queue/ensure-queue.js';
import type { QueueMessage } from './handler.js';

/** What a worker needs of a queue's handle. */
interface Handle {
  readonly id: string;
  readonly settings?: QueueSettings;
  ensure(options?: CallOptions & { readonly strict?: boolean }): Promise<void>;
}

/** One queue or several: each a handle, or the name of a queue that exists. */
export type WorkQueues = string | Handle | readonly (string | Handle)[];

/** One of a worker's queues. */
export interface WorkQueue {
  readonly id: string;
  readonly weight?: number;
  readonly handle?: Handle;
}

/** The queues in the arguments of `work`. @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function listOf(queues: WorkQueues, weights?: readonly number[]): WorkQueue[] {
  const list = [queues].flat().map((each, at): WorkQueue => {
    const weight = weights?.[at];
    if (typeof each === 'string') return { id: each, weight };
    requireThat(each?.ensure, "Pass a queue's name or handle.");
    return { id: each.id, weight, handle: each };
  });
  const { size } = new Set(list.map(({ id }) => id));
  requireThat(size > 0 && size === list.length, 'Name each queue once.');
  requireThat(
    !weights || (weights.length === size && weights.every((n) => Number.isFinite(n) && n > 0)),
    'Give every queue a weight above 0, or give none a weight.',
  );
  return list;
}

/**
 * Warns if an event lacks the tenant or key that the queue's `perTenant`, `perKey` or `debounce`
 * needs. `warned` has the warnings given so far, so that each appears only once.
 */
export function warnIfUngrouped(
  { id, handle }: WorkQueue,
  { event, key, keyBase64 }: QueueMessage,
  warned: Set<string>,
  logger: Logger,
): void {
  const settings = handle?.settings;
  if (!settings) return;
  const warnOnce = (setting: string, field: string): void => {
    const text = `The queue "${id}" cannot apply ${setting} to events without a ${field}. Publish them with the field ${field}.`;
    if (!warned.has(text)) logger.warn(text);
    warned.add(text);
  };
  if (settings.perTenant && event.tenant === undefined) warnOnce('perTenant', 'tenant');
  if ((settings.perKey || settings.debounce) && (key ?? keyBase64) === undefined)
    warnOnce(settings.debounce ? 'debounce' : 'perKey', 'key');
}
