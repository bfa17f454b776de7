import { context, propagation, ROOT_CONTEXT, type Context } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { AsyncLocalStorage } from 'node:async_hooks';

/** Registers a context manager and a propagator for the tests of a block, as an SDK does. */
export function useApplicationTracing(): void {
  const storage = new AsyncLocalStorage<Context>();
  beforeEach(() => {
    propagation.setGlobalPropagator(new W3CTraceContextPropagator());
    context.setGlobalContextManager({
      active: () => storage.getStore() ?? ROOT_CONTEXT,
      with: (active, work, self, ...values) => storage.run(active, () => work.apply(self, values)),
      bind: (_, target) => target,
      enable() {
        return this;
      },
      disable() {
        storage.disable();
        return this;
      },
    });
  });
  afterEach(() => {
    propagation.disable();
    context.disable();
  });
}
