import type { Acknowledged } from './check-delivery.js';

/** A stored event. If a publisher had to send it twice, each copy is a message of its own. */
export type Message = Pick<Acknowledged, 'messageId' | 'key' | 'partition' | 'offset'>;

/** A message in the response to a receive. Times only order what the workers did and saw. */
export interface Received extends Message {
  /** Before the request was sent. */
  readonly askedAt: number;
  /** After the response was read. */
  readonly cameAt: number;
}

/** One request to acknowledge a message. */
export interface Ack extends Message {
  readonly sentAt: number;
  /** After `ok` was read; undefined after any other result, or none. */
  readonly okAt?: number;
}

/** All that the workers of one queue saw. */
export interface QueueHistory {
  readonly ordered: boolean;
  /** Whether a message may stay away if a later one of its key came. */
  readonly debounced?: boolean;
  readonly received: readonly Received[];
  readonly acks: readonly Ack[];
  /** The times whose commits a failover of Postgres has lost. */
  readonly lostTimes?: readonly { readonly from: number; readonly to: number }[];
}

/** The times of one message; infinite for what never happened. */
class EventDeliveries {
  firstCameAt = Infinity;
  lastAskedAt = -Infinity;
  firstAckSentAt = Infinity;
  firstOkAt = Infinity;
  /** When the first ack was sent that a failover has lost. The message may come again after that. */
  lostAckAt = Infinity;
  /** Like `lastAskedAt`, without those repeats. */
  lastAskedInOrderAt = -Infinity;
  /** Like `firstOkAt`, for the acks that were not lost. */
  firstKeptOkAt = Infinity;

  constructor(readonly message: Message) {}
}

/** Identifies a message. */
export const nameOf = ({ messageId, partition, offset }: Message): string =>
  `${messageId} at ${partition}/${offset}`;

function deliveriesOf(published: readonly Message[], history: QueueHistory): EventDeliveries[] {
  const { received, acks, lostTimes = [] } = history;
  const deliveries = new Map(
    [...published, ...received].map((each) => [nameOf(each), new EventDeliveries(each)]),
  );
  for (const each of acks) {
    const delivery = deliveries.get(nameOf(each))!;
    delivery.firstAckSentAt = Math.min(delivery.firstAckSentAt, each.sentAt);
    delivery.firstOkAt = Math.min(delivery.firstOkAt, each.okAt ?? Infinity);
    const { sentAt, okAt = sentAt } = each;
    if (lostTimes.some(({ from, to }) => okAt >= from && sentAt <= to))
      delivery.lostAckAt = Math.min(delivery.lostAckAt, sentAt);
    else delivery.firstKeptOkAt = Math.min(delivery.firstKeptOkAt, each.okAt ?? Infinity);
  }
  for (const each of received) {
    const delivery = deliveries.get(nameOf(each))!;
    delivery.firstCameAt = Math.min(delivery.firstCameAt, each.cameAt);
    delivery.lastAskedAt = Math.max(delivery.lastAskedAt, each.askedAt);
    if (each.cameAt < delivery.lostAckAt)
      delivery.lastAskedInOrderAt = Math.max(delivery.lastAskedInOrderAt, each.askedAt);
  }
  return [...deliveries.values()];
}

/**
 * The response with a key's next message may overtake the `ok` of the former one. But the ack must
 * have been sent, and the former message must not come again.
 */
function orderFaults(deliveries: readonly EventDeliveries[]): string[] {
  const latest = new Map<string, EventDeliveries>();
  const inLogOrder = [...deliveries].sort(
    (one, other) => one.message.offset - other.message.offset,
  );
  return inLogOrder.flatMap((delivery) => {
    const former = latest.get(delivery.message.key);
    latest.set(delivery.message.key, delivery);
    if (former === undefined) return [];
    if (delivery.firstCameAt >= Math.max(former.firstAckSentAt, former.lastAskedInOrderAt))
      return [];
    return `order: ${nameOf(delivery.message)} came before ${nameOf(former.message)} was finished`;
  });
}

/**
 * Checks a queue without dead letters, whose workers repeat an ack until it has a result.
 * @param published the events that publish acknowledged with 202
 * @returns the faults: none if Millrace kept its promises
 */
export function checkQueue(published: readonly Message[], history: QueueHistory): string[] {
  const isSuperseded = ({ firstCameAt, message }: EventDeliveries): boolean =>
    firstCameAt === Infinity &&
    history.received.some(({ key, offset }) => key === message.key && offset > message.offset);
  const deliveries = deliveriesOf(published, history).filter(
    (delivery) => !(history.debounced && isSuperseded(delivery)),
  );
  const ids = new Set(published.map(({ messageId }) => messageId));
  const those = (fault: string, hasIt: (delivery: EventDeliveries) => boolean): string[] =>
    deliveries.filter(hasIt).map(({ message }) => `${fault}: ${nameOf(message)}`);
  return [
    ...those('lost', ({ firstOkAt }) => firstOkAt === Infinity),
    // A receive that began earlier may have got the message before the ack.
    ...those('came back', ({ lastAskedAt, firstKeptOkAt }) => lastAskedAt > firstKeptOkAt),
    ...those('never published', ({ message }) => !ids.has(message.messageId)),
    ...(history.ordered ? orderFaults(deliveries) : []),
  ];
}
