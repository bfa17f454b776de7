import { requireThat } from '../errors.js';
import { isString } from '../options.js';
import type { Queue } from '../queue/queue.js';

type Handle = Pick<Queue, 'id' | 'ensure'>;

/** One queue or several: each a handle, or the name of a queue that exists. */
export type WorkQueues = string | Handle | readonly (string | Handle)[];

/** One of a worker's queues. */
export interface WorkQueue {
  readonly id: string;
  readonly weight?: number;
  readonly handle?: Handle;
}

/** The queues in the arguments of `work`. @throws MillraceError CLIENT.ARGUMENT_INVALID */
export const listOf = (queues: WorkQueues, weights?: readonly number[]): WorkQueue[] => {
  const list = [queues].flat().map((each, at): WorkQueue => {
    const weight = weights?.[at];
    if (isString(each)) return { id: each, weight };
    requireThat(each?.ensure, "Pass a queue's name or handle.");
    return { id: each.id, weight, handle: each };
  });
  const { size } = new Set(list.map(({ id }) => id));
  requireThat(size > 0 && size === list.length, 'Name each queue once.');
  requireThat(
    !weights || (weights.length === size && weights.every((n) => Number.isFinite(n) && n > 0)),
    'Give each queue a weight above 0.',
  );
  return list;
};
