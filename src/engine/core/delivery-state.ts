/** The states of a delivery. */
export type DeliveryState =
  // It was just created, and is in none of the lane's lists yet.
  | 'new'
  // It may be sent, and waits for room under the subscription's limits.
  | 'ready'
  // It waits for an earlier delivery of its key.
  | 'blocked'
  // It waits until `due`: for its next attempt, or for the end of a delay.
  | 'retrying'
  // It was taken for an attempt or for a worker, and that has not ended yet.
  | 'in-flight'
  // It was taken out of its list without an attempt. The caller moves it on in the same turn.
  | 'withdrawn'
  // It gets no further attempt, and waits for the checkpoint that stores its dead letter.
  | 'dead-lettering'
  // Queues only: it was acknowledged or cancelled while unread, and waits for its `done` row.
  | 'acknowledged'
  // It must wait long. It waits for the checkpoint that stores it as `delayed`.
  | 'deferring'
  // Its `delayed` row is nearly due, and a checkpoint must store it as `retry` first.
  | 'recalling'
  // The lane has let go of it: it has ended, only its row remains, or it will be read again.
  | 'finished';

/**
 * The states that may follow each state. The simulations fail on any other transition.
 * docs/design/engine.md draws this table.
 */
export const transitions: Readonly<Record<DeliveryState, readonly DeliveryState[]>> = {
  new: ['ready', 'blocked', 'retrying', 'acknowledged', 'recalling'],
  ready: ['in-flight', 'blocked', 'retrying', 'withdrawn'],
  blocked: ['ready', 'retrying', 'in-flight', 'withdrawn'],
  retrying: ['in-flight', 'ready', 'blocked', 'withdrawn'],
  'in-flight': ['finished', 'ready', 'blocked', 'retrying', 'dead-lettering'],
  withdrawn: ['finished', 'dead-lettering', 'deferring'],
  'dead-lettering': ['finished', 'ready', 'blocked'],
  acknowledged: ['finished'],
  deferring: ['finished', 'ready', 'blocked', 'retrying', 'withdrawn'],
  recalling: ['ready', 'retrying', 'blocked', 'withdrawn'],
  finished: [],
};
