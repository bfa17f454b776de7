/** The types of jobs and handlers for a client with a map of event types. */
import type { AnyEvents, Expected, IfMapped } from '../events/event-map.js';
import type { QueueMessage, WorkContext, WorkHandler } from './handler.js';

type JobOf<Events, Type> = Type extends keyof Events
  ? QueueMessage<Events[Type]> & { readonly type: Type; readonly event: { readonly type: Type } }
  : never;

/**
 * The job that a handler gets, typed by the client's map of event types. Checking its `type`
 * narrows its `data`.
 */
export type QueueMessageOf<Events, Type extends Expected<Events> = Expected<Events>> = IfMapped<
  Events,
  JobOf<Events, Type>,
  QueueMessage<Type>
>;

type HandlerOf<Given, Events> = (message: Given, lease: WorkContext<Events>) => unknown;

/**
 * A queue's handlers, by event type. If the client has no map of event types, each handler may
 * declare the type of its own payload.
 */
export type HandlersOf<Events, Published = Events> = IfMapped<
  Events,
  { readonly [Type in keyof Events]?: HandlerOf<JobOf<Events, Type>, Published> },
  Readonly<Record<string, WorkHandler<AnyEvents>>>
>;
