import { requireThat, type Logger } from '../errors.js';
import { isString, known } from '../options.js';
import { DEFINITION, type QueueDefinition } from './ensure-queue.js';
import type { QueueMessage } from './handler.js';

/** One of a worker's queues. With `topic`, the worker creates it if it is missing. */
export interface WorkQueue extends Partial<QueueDefinition> {
  readonly id: string;
  /** Its share of the messages that the worker starts, among the queues that have messages. */
  readonly weight?: number;
}

/** A queue's id, or several queues. Without weights, an earlier queue always goes first. */
export type WorkQueues = string | readonly (string | WorkQueue)[];

/** The fields that define a queue; undefined: none is set. */
export const definitionIn = (fields: Partial<QueueDefinition>): QueueDefinition | undefined => {
  if (DEFINITION.every((name) => fields[name] === undefined)) return undefined;
  const entries = DEFINITION.map((name) => [name, fields[name]]);
  return { ...Object.fromEntries(entries), topic: fields.topic ?? '' };
};

/** The queues in the arguments of `work`. @throws MillraceError CLIENT.ARGUMENT_INVALID */
export const listOf = (queues: WorkQueues, options: Partial<QueueDefinition>): WorkQueue[] => {
  const definition = definitionIn(options);
  if (isString(queues)) return [{ id: queues, ...definition }];
  requireThat(Array.isArray(queues) && queues.length > 0, 'Pass a queue id, or a list of queues.');
  // Queues with the same definition would each deliver every event.
  requireThat(!definition, 'Define each queue in the list, as in [{ id, topic }, { id, topic }].');
  const list = queues.map((each): WorkQueue =>
    isString(each) ? { id: each } : known(each, 'id', 'weight', ...DEFINITION),
  );
  requireThat(new Set(list.map(({ id }) => id)).size === list.length, 'Name each queue once.');
  requireThat(
    list.every(({ weight }) => weight === undefined) ||
      list.every(({ weight }) => Number.isFinite(weight) && weight! > 0),
    'Give each queue a weight above 0, or none a weight.',
  );
  return list;
};

/** Warns of an event that the queue's settings cannot apply to, unless `warned` has that warning. */
export const warnIfUngrouped = (
  { id, queue }: WorkQueue,
  { event, key, keyBase64 }: QueueMessage,
  warned: Set<string>,
  logger: Logger,
): void => {
  if (!queue) return;
  const lacks = (setting: string, what: string): void => {
    const text = `The queue "${id}" cannot apply ${setting} to events without a ${what}. Publish them with the field ${what}.`;
    if (!warned.has(text)) logger.warn(text);
    warned.add(text);
  };
  if (queue.perTenant && event.tenant === undefined) lacks('perTenant', 'tenant');
  if ((queue.perKey || queue.debounce) && (key ?? keyBase64) === undefined)
    lacks(queue.debounce ? 'debounce' : 'perKey', 'key');
};
