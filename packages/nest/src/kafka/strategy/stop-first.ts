/**
 * Nest closes a microservice's server only after `onModuleDestroy`, where many providers close their
 * connections. A queue's jobs would meanwhile fail and use up their attempts. A server has no hook
 * of its own, so this wraps the method that calls those of the modules (ADR 329).
 */
import { NestApplicationContext } from '@nestjs/core';

/** The protected and private parts of a Nest application that this needs. */
interface Application {
  callDestroyHook(): Promise<void>;
  /** Only a hybrid application has it. */
  getMicroservices?(): object[];
}

const stops = new WeakMap<object, () => Promise<void>>();
let isWatching = false;

/** Calls `stop` and waits for it when the server's application closes, before any module's hook. */
export function stopFirst(server: object, stop: () => Promise<void>): void {
  stops.set(server, stop);
  if (isWatching) return;
  isWatching = true;
  const prototype = NestApplicationContext.prototype as unknown as Application;
  const { callDestroyHook } = prototype;
  prototype.callDestroyHook = async function () {
    // The field with a microservice's server has another name in Nest 10.
    const fields = [this, ...(this.getMicroservices?.() ?? [])].flatMap(Object.values);
    await Promise.all(fields.map((each) => stops.get(each)?.()));
    return callDestroyHook.call(this);
  };
}
