/** Types for a map from event types to payloads, such as `{ 'order.placed': { total: number } }`. */
import type { CloudEvent, Message, NewEvent } from './events.js';
import type { StoredMessage } from './tail.js';
import type { QueueMessage, WorkContext, WorkHandler } from './work/handler.js';

/** Stands for no map. It is `any`, so that clients with and without a map fit each other's types. */
// oxlint-disable-next-line no-explicit-any
export type AnyEvents = any;

type IfMapped<Events, Then, Else> = unknown extends Events ? Else : Then;

/** A reader's type argument: some event types of the map, or else a payload. */
export type Expected<Events> = IfMapped<Events, keyof Events, unknown>;

type Payload<Data> = undefined extends Data
  ? unknown
  : { readonly data: Data } | { readonly tombstone: true };

/** An event to publish, whose `data` fits its `type`. */
export type NewEventOf<Events> = IfMapped<
  Events,
  {
    [Type in keyof Events]: NewEvent<Events[Type]> & { readonly type: Type } & Payload<
        Events[Type]
      >;
  }[keyof Events],
  NewEvent
>;

/** A delivered event. A check of its `type` narrows its `data`. */
export type EventOf<Events, Type = keyof Events> = Type extends keyof Events
  ? CloudEvent<Events[Type]> & { readonly type: Type }
  : never;

type WithEvent<Plain, Events, Type> = IfMapped<
  Events,
  Omit<Plain, 'event'> & { readonly event: EventOf<Events, Type> },
  Plain
>;

/** A stream's message with an event of the map, or only of the given types. */
export type MessageOf<Events, Type extends Expected<Events> = Expected<Events>> = WithEvent<
  Message<Type>,
  Events,
  Type
>;

type JobOf<Events, Type> = Type extends keyof Events
  ? QueueMessage<Events[Type]> & { readonly type: Type; readonly event: { readonly type: Type } }
  : never;

/** A handler's job with a type of the map. A check of its `type` narrows its `data`. */
export type QueueMessageOf<Events, Type extends Expected<Events> = Expected<Events>> = IfMapped<
  Events,
  JobOf<Events, Type>,
  QueueMessage<Type>
>;

type HandlerOf<Given, Events> = (message: Given, lease: WorkContext<Events>) => unknown;

/** A queue's handlers by event type. Without a map, each handler may declare its own payload. */
export type HandlersOf<Events, Published = Events> = IfMapped<
  Events,
  { readonly [Type in keyof Events]?: HandlerOf<JobOf<Events, Type>, Published> },
  Readonly<Record<string, WorkHandler<AnyEvents>>>
>;

/** Like `MessageOf`, for `tail`. */
export type StoredMessageOf<Events, Type> = WithEvent<StoredMessage<Type>, Events, Type>;
