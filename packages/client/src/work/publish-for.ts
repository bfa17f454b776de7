import type { Message } from '../events/events.js';
import { inTraceOf } from '../events/trace.js';
import { outsideContext } from '../runtime.js';
import type { WorkContext } from './handler.js';

/** The part of a client that a handler's own `publish` needs. */
export type Publishes = Pick<WorkContext, 'publish'>;

/**
 * Returns a `publish` that takes the cause and the trace from the job, and not from the
 * asynchronous context of its caller.
 */
export const publishFor =
  (client: Publishes, message: Message, subscription: string): Publishes['publish'] =>
  (topic, event, options) => {
    const { cause = { ...message, subscription } } = event;
    return outsideContext(() =>
      inTraceOf(message, () => client.publish(topic, { ...event, cause }, options)),
    );
  };
