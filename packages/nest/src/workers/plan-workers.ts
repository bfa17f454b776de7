import type { WorkOptions } from '@millrace/client';
import { isDeepStrictEqual } from 'node:util';

import { misconfigured } from '../errors.js';
import type { Marked } from '../marks.js';
import type {
  QueueDefinition,
  QueueWorkerOptions,
  WorkerMark,
  WorkQueue,
} from './queue-worker.decorator.js';

/** A method with one of its `@QueueWorker` decorators. */
export type Method = Marked<WorkerMark>;

/** The methods that name the same queues, as one call of the client's `work`. */
export interface Worker {
  /** `Class.method`. Commas separate several. */
  readonly name: string;
  /** The ids of its queues. Commas separate several. */
  readonly ids: string;
  readonly queues: readonly WorkQueue[];
  readonly options: WorkOptions & Pick<QueueWorkerOptions, 'batch'>;
  /** By event type. The key undefined stands for all types, and is then the only one. */
  readonly methods: ReadonlyMap<string | undefined, Method>;
}

/** On a single method, these would seem to apply only there. So all methods must have them, or none. */
const ON_ALL = new Set([
  'filter',
  'transform',
  'tenant',
  'timeoutSeconds',
  'onError',
  'middleware',
]);

/** Separates the fields that define a queue from the others. */
export function split<Fields extends QueueDefinition>(fields: Fields) {
  const { topic, start, filter, transform, queue, tenant, allTenants, update, ...working } = fields;
  return {
    definition: { topic, start, filter, transform, queue, tenant, allTenants, update },
    working,
  };
}

function queuesOf({ name, mark: { queues, options } }: Method): WorkQueue[] {
  const { definition } = split(options);
  if (typeof queues === 'string') return [{ id: queues, ...definition }];
  if (!Array.isArray(queues) || Object.values(definition).some((each) => each !== undefined))
    throw misconfigured(
      `Give ${name} a queue id, or a list that defines each queue: [{ id, topic }].`,
    );
  return queues.map((each) => (typeof each === 'string' ? { id: each } : each));
}

const idsOf = (method: Method): string =>
  queuesOf(method)
    .map(({ id }) => id)
    .join(', ');

/** Whether two marks are on one method. */
export const isSame = (one: Marked<unknown>, other: Marked<unknown>): boolean =>
  one.identity === other.identity && one.method === other.method;

function adviceFor(one: Method, other: Method): string {
  const isOneMark = one.method === other.method && one.mark === other.mark;
  if (one.instance.constructor === other.instance.constructor && isOneMark)
    return `${one.name} has two instances. Provide only one.`;
  return idsOf(one) === idsOf(other)
    ? "Give each its own `type`, as in { type: 'welcome' }. A filter applies to the whole queue."
    : 'For two workers, stack both decorators on one method, with the same `type` or none.';
}

function typesOf({ name, mark: { options } }: Method): (string | undefined)[] {
  // An undefined constant must not turn the method into the handler of all types.
  if (!('type' in options)) return [undefined];
  const types = [options.type].flat();
  if (types.length > 0 && types.every((type) => type && typeof type === 'string')) return types;
  throw misconfigured(`Set the type of ${name} to an event type, or to a list of them.`);
}

function byType(methods: readonly Method[], ids: string): Worker['methods'] {
  const found = new Map<string | undefined, Method>();
  for (const method of methods)
    for (const type of typesOf(method)) {
      for (const [taken, other] of found)
        if (taken === type ? !isSame(method, other) : !taken || !type)
          throw misconfigured(
            `${other.name} and ${method.name} would take each other's jobs from "${ids}". ${adviceFor(method, other)}`,
          );
      found.set(type, method);
    }
  return found;
}

function merge<Fields extends object>(
  methods: readonly Method[],
  fieldsOf: (method: Method) => Fields,
): Fields {
  const merged: Record<string, unknown> = {};
  for (const field of new Set(methods.flatMap((method) => Object.keys(fieldsOf(method))))) {
    const valueOf = (method: Method): unknown => Reflect.get(fieldsOf(method), field);
    const first = methods.find((method) => valueOf(method) !== undefined);
    if (!first) continue;
    merged[field] = valueOf(first);
    const other = methods.find((method) =>
      valueOf(method) === undefined
        ? ON_ALL.has(field) && !isSame(first, method)
        : !isDeepStrictEqual(valueOf(method), merged[field]),
    );
    if (other)
      throw misconfigured(
        `${first.name} and ${other.name} differ in \`${field}\`, which applies to every \`type\` of "${idsOf(first)}". Give both the same value.`,
      );
  }
  return merged as Fields;
}

/**
 * Joins the methods of the same queues into one worker each.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID if decorators contradict each other
 */
export function planWorkers(all: readonly Method[]): Worker[] {
  return [...new Set(all.map(idsOf))].map((ids) => {
    const own = all.filter((method) => idsOf(method) === ids);
    const methods = byType(own, ids);
    const name = [...new Set(own.map((method) => method.name))].join(', ');
    const queues = queuesOf(own[0]!).map(({ id }) => {
      const queueOf = (method: Method) => queuesOf(method).find((queue) => queue.id === id)!;
      // Another worker may have this queue in another list.
      const sharing = all.filter(queueOf);
      for (const [type, other] of byType(sharing, id))
        if (!methods.has(type))
          throw misconfigured(
            `${name} and ${other.name} share "${id}". Give them the same list of queues.`,
          );
      return {
        ...merge(own, queueOf),
        ...merge(sharing, (each) => split(queueOf(each)).definition),
      };
    });
    const options = merge(own, ({ mark }) => {
      const { type: _, ...shared } = split(mark.options).working;
      return shared;
    });
    if (options.batch && (queues.length > 1 || !methods.has(undefined)))
      throw misconfigured(`${name} takes batches, so give it one queue and no \`type\`.`);
    return { name, ids, queues, options, methods };
  });
}
