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
class Fate {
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

function fatesOf(published: readonly Message[], history: QueueHistory): Fate[] {
  const { received, acks, lostTimes = [] } = history;
  const fates = new Map([...published, ...received].map((each) => [nameOf(each), new Fate(each)]));
  for (const each of acks) {
    const fate = fates.get(nameOf(each))!;
    fate.firstAckSentAt = Math.min(fate.firstAckSentAt, each.sentAt);
    fate.firstOkAt = Math.min(fate.firstOkAt, each.okAt ?? Infinity);
    const { sentAt, okAt = sentAt } = each;
    if (lostTimes.some(({ from, to }) => okAt >= from && sentAt <= to))
      fate.lostAckAt = Math.min(fate.lostAckAt, sentAt);
    else fate.firstKeptOkAt = Math.min(fate.firstKeptOkAt, each.okAt ?? Infinity);
  }
  for (const each of received) {
    const fate = fates.get(nameOf(each))!;
    fate.firstCameAt = Math.min(fate.firstCameAt, each.cameAt);
    fate.lastAskedAt = Math.max(fate.lastAskedAt, each.askedAt);
    if (each.cameAt < fate.lostAckAt)
      fate.lastAskedInOrderAt = Math.max(fate.lastAskedInOrderAt, each.askedAt);
  }
  return [...fates.values()];
}

/**
 * The response with a key's next message may overtake the `ok` of the former one. But the ack must
 * have been sent, and the former message must not come again.
 */
function orderFaults(fates: readonly Fate[]): string[] {
  const latest = new Map<string, Fate>();
  const inLogOrder = [...fates].sort((one, other) => one.message.offset - other.message.offset);
  return inLogOrder.flatMap((fate) => {
    const former = latest.get(fate.message.key);
    latest.set(fate.message.key, fate);
    if (former === undefined) return [];
    if (fate.firstCameAt >= Math.max(former.firstAckSentAt, former.lastAskedInOrderAt)) return [];
    return `order: ${nameOf(fate.message)} came before ${nameOf(former.message)} was finished`;
  });
}

/**
 * Checks a queue without dead letters, whose workers repeat an ack until it has a result.
 * @param published the events that publish acknowledged with 202
 * @returns the faults: none if Millrace kept its promises
 */
export function checkQueue(published: readonly Message[], history: QueueHistory): string[] {
  const isSuperseded = ({ firstCameAt, message }: Fate): boolean =>
    firstCameAt === Infinity &&
    history.received.some(({ key, offset }) => key === message.key && offset > message.offset);
  const fates = fatesOf(published, history).filter(
    (fate) => !(history.debounced && isSuperseded(fate)),
  );
  const ids = new Set(published.map(({ messageId }) => messageId));
  const those = (fault: string, hasIt: (fate: Fate) => boolean): string[] =>
    fates.filter(hasIt).map(({ message }) => `${fault}: ${nameOf(message)}`);
  return [
    ...those('lost', ({ firstOkAt }) => firstOkAt === Infinity),
    // A receive that began earlier may have got the message before the ack.
    ...those('came back', ({ lastAskedAt, firstKeptOkAt }) => lastAskedAt > firstKeptOkAt),
    ...those('never published', ({ message }) => !ids.has(message.messageId)),
    ...(history.ordered ? orderFaults(fates) : []),
  ];
}
