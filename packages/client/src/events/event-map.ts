/** Types for a map from event types to payloads, such as `{ 'order.placed': { total: number } }`. */
import type { StoredMessage } from '../streams/tail.js';
import type { CloudEvent, Message, NewEvent } from './events.js';

/** Stands for no map. It is `any`, so that clients with and without a map fit each other's types. */
// oxlint-disable-next-line no-explicit-any
export type AnyEvents = any;

/** Chooses a type by whether the client has a map. */
export type IfMapped<Events, Then, Else> = unknown extends Events ? Else : Then;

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

/** Like `MessageOf`, for `tail`. */
export type StoredMessageOf<Events, Type> = WithEvent<StoredMessage<Type>, Events, Type>;
