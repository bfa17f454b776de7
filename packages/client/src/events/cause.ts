/**
 * Links each event to the message whose handler has published it
 * (docs/design/node-client.md#causes).
 */
import type { AsyncLocalStorage } from 'node:async_hooks';

import { hostProcess } from '../runtime.js';
import { eventInvalid, NOT_TEXT, type Cause, type NewEvent } from './events.js';

/** The ESM and the CommonJS build may both be loaded, so they share one storage. */
const STORAGE = Symbol.for('millrace.cause');
const shared = globalThis as { [STORAGE]?: AsyncLocalStorage<{ cause: Cause | undefined }> };
const hooks = hostProcess()?.getBuiltinModule?.('node:async_hooks');
/** It costs nothing until its first use. */
const storage = hooks && (shared[STORAGE] ??= new hooks.AsyncLocalStorage());

/** A handler passes on no other id, so a publisher cannot make the handler's events invalid. */
const isCorrelationId = (id: unknown): id is string =>
  typeof id === 'string' && id !== '' && id.length <= 256 && !NOT_TEXT.test(id);

/** The message whose handler is running. Browsers and edge runtimes have none. */
export const currentCause = (): Cause | undefined => storage?.getStore()?.cause;

/**
 * Makes a message the cause of all that `work` publishes, schedules or adds to an outbox. That ends
 * with `work`, because a timer or a connection that it has opened may serve other messages later.
 */
export function withCause<Result>(cause: Cause, work: () => Result): Promise<Awaited<Result>> {
  const scope: { cause: Cause | undefined } = { cause };
  const run = async (): Promise<Awaited<Result>> => {
    try {
      return await work();
    } finally {
      scope.cause = undefined;
    }
  };
  return storage ? storage.run(scope, run) : run();
}

/** Like `withCause`, for a cause that is costly to make. `scope.cause` must end with the work. */
export const inCauseScope = <Result>(
  scope: { readonly cause: Cause | undefined },
  work: () => Result,
): Result => (storage ? storage.run(scope, work) : work());

/**
 * Turns an event's cause into the CloudEvents correlation extension. Its own extensions win.
 * @throws MillraceError CLIENT.EVENT_INVALID
 */
export function withChain(event: NewEvent): NewEvent {
  const { cause = currentCause(), correlationId, tenant, extensions } = event;
  if (cause == null && correlationId === undefined) return event;
  if (cause != null && !(typeof cause.messageId === 'string' && cause.event))
    throw eventInvalid('"cause" must be a delivered message, or null');
  if (correlationId !== undefined && !isCorrelationId(correlationId))
    throw eventInvalid('"correlationId" must be a text of 1 to 256 characters');
  const linked = { ...extensions };
  if (correlationId) linked['correlationid'] = correlationId;
  // One tenant must not learn the ids of another.
  if (cause && (!tenant || tenant === (cause.event.tenant ?? tenant))) {
    const given: unknown = cause.event.correlationid;
    const inherited = typeof given === 'number' ? String(given) : given;
    linked['correlationid'] ??= isCorrelationId(inherited) ? inherited : cause.messageId;
    linked['causationid'] ??= cause.messageId;
    if (cause.subscription && linked['causationid'] === cause.messageId)
      linked['causationsubscription'] = cause.subscription;
  }
  return { ...event, extensions: linked };
}
