import * as fc from 'fast-check';

import { LogDiskFull, LogOverloaded } from '#kafka/client/log.errors.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import { RepeatUndecided } from '#kits/publishing/domain/ingest.errors.js';
import type { Position, PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { IdempotencyKeyReused } from '#kits/publishing/idempotency-key.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { randomNumbers } from '../../../../../test/support/random-numbers.js';
import { identitiesOf, type Deduplication } from '../../domain/deduplication.js';
import { Deduplicator, type Send } from './deduplicator.js';
import type { ReservationStore, TopicLog } from './ports.js';
import { LEASE_MS } from './reservation-terms.js';
import { SimulatedWorld, type Ending, type Step } from './testing/simulated-world.js';

const HOUR = 3_600;

interface Ports {
  readonly store: ReservationStore;
  readonly log: TopicLog;
  readonly send: Send;
}

interface Request {
  /** Events whose ids begin alike have the same partition key. */
  readonly ids: readonly string[];
  readonly keys?: readonly Deduplication[];
  readonly topicSeconds?: number;
  readonly partial?: boolean;
  readonly ending?: Ending;
  readonly step?: Step;
  /** Replaces some of the ports. */
  readonly change?: (ports: Ports) => Partial<Ports>;
}

function acceptedOf(id: string): AcceptedEvent {
  const event = {
    specversion: '1.0',
    id,
    source: '/s',
    type: 't',
    partitionkey: id[0],
    extensions: {},
  } as const;
  return { event, record: toRecord(event), bytes: 1 };
}

/** One request to a process of its own. */
function publish(world: SimulatedWorld, request: Request): Promise<readonly PublishOutcome[]> {
  const {
    ids,
    keys,
    topicSeconds = HOUR,
    ending = 'stores',
    step = () => world.pause(1),
  } = request;
  const send: Send = async (events) => {
    await step();
    // A sender only throws if it has sent nothing.
    const sentStep = () => step().catch(() => undefined);
    const [outcomes] = await Promise.all([world.produce(events, ending), sentStep()]);
    await sentStep();
    return outcomes;
  };
  const own = { store: world.store(step), log: world.log(step), send };
  const ports = { ...own, ...request.change?.(own) };
  const accepted = ids.map(acceptedOf);
  return new Deduplicator({
    store: ports.store,
    clock: { now: () => new Date(world.now), monotonicMs: () => world.now },
    pause: world.pause,
    onTakeover: () => undefined,
    onReleaseFailed: () => undefined,
  }).publish(
    {
      log: ports.log,
      partial: request.partial,
      accepted,
      identities: accepted.map(({ event }, at) =>
        identitiesOf('topic', topicSeconds, event, keys?.[at]),
      ),
    },
    ports.send,
  );
}

/** Each event has a key of its own, and fails alone. `a1!` reuses the key of `a1`. */
const withOwnKeys = (ids: readonly string[]): Request => ({
  ids,
  keys: ids.map((id) => ({ key: id.replace('!', ''), windowSeconds: HOUR, fingerprint: id })),
  topicSeconds: 0,
  partial: true,
});

const byId = (ids: readonly string[]): Request => ({ ids });

/** Runs the world until a request has ended. */
async function answer(world: SimulatedWorld, request: Request) {
  const [outcomes] = await Promise.all([publish(world, request), world.run()]);
  return outcomes;
}

const idsIn = (world: SimulatedWorld): readonly string[] =>
  world.partitions.flat().map(({ id }) => id);

/** The checker: each event is in the log once, where its answer says. */
function faultsOf(
  world: SimulatedWorld,
  ids: readonly string[],
  outcomes: readonly PublishOutcome[],
): readonly string[] {
  return ids.flatMap((id, at) => {
    if (outcomes[at] instanceof IdempotencyKeyReused) {
      const rival = id.endsWith('!') ? id.slice(0, -1) : `${id}!`;
      return idsIn(world).includes(rival) && !idsIn(world).includes(id) ? [] : [`refused: ${id}`];
    }
    if (idsIn(world).includes(`${id}!`)) return [`twice: the key of ${id}`];
    const { partition, offset } = outcomes[at] as Position;
    if (world.partitions[partition]?.[offset]?.id !== id) return [`lost: ${id}`];
    return idsIn(world).filter((each) => each === id).length > 1 ? [`twice: ${id}`] : [];
  });
}

/** A process that stops at a step, for a time or for good. `stopped` resolves then. */
function stoppingAt(world: SimulatedWorld, last: number, forMs = Infinity) {
  let steps = 0;
  let onStop = (): void => undefined;
  const stopped = new Promise<void>((resolve) => (onStop = resolve));
  const step: Step = () => {
    steps += 1;
    if (steps === last) onStop();
    if (steps >= last && forMs === Infinity) return new Promise(() => undefined);
    return world.pause(steps === last ? forMs : 1);
  };
  return { step, stopped };
}

describe.each([
  ['ids', byId, ['a1', 'a2', 'b1', 'a2', 'a3', 'c1']],
  ['keys', withOwnKeys, ['a1!', 'a1', 'a2', 'b1', 'a2', 'b1!', 'a3', 'c1']],
])('a publisher of events with %s that stops at any step', (_names, requestOf, ids) => {
  const endings: readonly Ending[] = [
    'stores',
    'is slow',
    'stores a part, and times out',
    'refuses',
  ];

  /** Stops a batch with an old event at each of its steps, and repeats it at once. */
  async function faultsOfStops(
    forMs: number,
    change?: Request['change'],
  ): Promise<readonly string[]> {
    const faults: string[] = [];
    for (const ending of endings) {
      for (let last = 1; ; last += 1) {
        const world = new SimulatedWorld();
        await answer(world, requestOf(['a1']));
        const { step, stopped } = stoppingAt(world, last, forMs);
        void publish(world, { ...requestOf(ids), ending, step }).catch((error: unknown) => {
          if (!(error instanceof RepeatUndecided)) throw error;
        });
        let retry: Promise<readonly PublishOutcome[]> | undefined;
        void stopped.then(() => void (retry = publish(world, { ...requestOf(ids), change })));
        await world.run();
        if (retry === undefined) break;
        faults.push(...faultsOf(world, ids, await retry));
        const order = [...new Set(idsIn(world))].filter((id) => id.startsWith('a')).join();
        if (order !== 'a1,a2,a3') faults.push(`order: ${order}`);
      }
    }
    return faults;
  }

  it('by a kill loses no event, stores none twice, and keeps the order', async () => {
    expect(await faultsOfStops(Infinity)).toEqual([]);
  });

  it('for longer than its lease may store an event twice, but loses none', async () => {
    const faults = await faultsOfStops(2 * LEASE_MS);
    expect(faults.filter((fault) => !fault.startsWith('twice'))).toEqual([]);
  });

  it.each<[string, string, NonNullable<Request['change']>]>([
    [
      'does not search the log',
      'twice',
      ({ log }) => ({ log: { ...log, search: async () => new Map() } }),
    ],
    [
      'does not wait for the lease',
      'twice',
      ({ store }) => {
        const find: ReservationStore['find'] = async (keys) =>
          (await store.find(keys)).map((reservation) => ({ ...reservation, ageMs: LEASE_MS }));
        return { store: { ...store, find } };
      },
    ],
    [
      'takes a reservation for its event',
      'lost',
      ({ log }) => {
        const search: TopicLog['search'] = async ({ partition, from }, marks) =>
          new Map([...marks].map((mark) => [mark, { partition, offset: from, leaderEpoch: 0 }]));
        return { log: { ...log, search } };
      },
    ],
  ])('fails the checker if the repeat %s', async (_, fault, change) => {
    expect(await faultsOfStops(Infinity, change)).toContainEqual(expect.stringContaining(fault));
  });
});

describe.each([
  ['ids', byId, []],
  ['keys', withOwnKeys, ['a1!', 'b2!']],
  ['both', (ids: readonly string[]) => ({ ...withOwnKeys(ids), topicSeconds: HOUR }), ['a1!']],
])('overlapping batches with %s at the same time', (_names, requestOf, reused: string[]) => {
  const batch = fc.array(fc.constantFrom('a1', 'a2', 'b1', 'b2', 'c1', 'd1', ...reused), {
    minLength: 1,
    maxLength: 4,
  });
  const FAULTY_TRIES = 3;

  /** Repeats a request until it succeeds. Its first tries meet kills and errors. */
  async function publishUntilStored(
    world: SimulatedWorld,
    ids: readonly string[],
    random: () => number,
  ) {
    const pick = <T>(...choices: T[]): T => choices[Math.floor(random() * choices.length)]!;
    for (let tries = 0; ; tries += 1) {
      const isFaulty = tries < FAULTY_TRIES;
      const life = stoppingAt(world, isFaulty ? 1 + Math.floor(random() * 20) : Infinity);
      const step: Step = async () => {
        await life.step();
        await world.pause(pick(0, 0, 5, 300));
        if (isFaulty && random() < 0.03) throw new LogOverloaded('A port fails.');
      };
      const ending = isFaulty
        ? pick<Ending>('stores', 'is slow', 'stores a part, and times out', 'refuses')
        : 'stores';
      const outcomes = await Promise.race([
        life.stopped,
        publish(world, { ...requestOf(ids), ending, step }).catch((error: unknown) => {
          if (!(error instanceof LogOverloaded || error instanceof RepeatUndecided)) throw error;
        }),
      ]);
      if (
        outcomes?.every((each) => !(each instanceof Error) || each instanceof IdempotencyKeyReused)
      )
        return outcomes;
    }
  }

  it('all succeed and store each event once, through kills and errors', async () => {
    const property = fc.property(
      fc.array(batch, { minLength: 2, maxLength: 5 }),
      fc.nat(),
      async (batches, seed) => {
        const world = new SimulatedWorld();
        const random = randomNumbers(seed);
        const answers = Promise.all(batches.map((ids) => publishUntilStored(world, ids, random)));
        const [outcomes] = await Promise.all([answers, world.run()]);
        expect(batches.flatMap((ids, at) => faultsOf(world, ids, outcomes[at]!))).toEqual([]);
      },
    );
    await fc.assert(property, { numRuns: cases(300) });
  });
});

describe('a repeat', () => {
  const key = (name: string, fingerprint?: string) => [
    { key: name, windowSeconds: 24 * HOUR, fingerprint },
  ];
  let world: SimulatedWorld;
  beforeEach(() => void (world = new SimulatedWorld()));

  it('within a batch shares the position or the error of its original', async () => {
    const errors = await answer(world, { ids: ['a1', 'a1'], ending: 'refuses' });
    expect(errors).toEqual([expect.any(LogDiskFull), expect.any(LogDiskFull)]);
    const [first, second] = await answer(world, { ids: ['a1', 'a1'] });
    expect(first).not.toHaveProperty('duplicate');
    expect(second).toEqual({ ...first, duplicate: true });
  });

  it.each<[string, Partial<Request>]>([
    ['Kafka has refused', { ending: 'refuses' }],
    [
      'was never sent',
      { change: () => ({ send: () => Promise.reject(new LogOverloaded('Full.')) }) },
    ],
  ])('of an event that %s does not wait', async (_, failure) => {
    await Promise.allSettled([publish(world, { ids: ['a1'], ...failure }), world.run()]);
    await answer(world, { ids: ['a1'] });
    expect(idsIn(world)).toEqual(['a1']);
    expect(world.now).toBeLessThan(100);
  });

  it('is stored again if the log was truncated, also when another event has taken the offset', async () => {
    await answer(world, { ids: ['a1'] });
    world.truncate();
    await answer(world, { ids: ['a2'] });
    await answer(world, { ids: ['a1'] });
    expect(idsIn(world)).toEqual(['a2', 'a1']);
  });

  it('is stored after the window, and a shorter window applies at once', async () => {
    await answer(world, { ids: ['a1', 'a2'] });
    world.now += 61_000;
    await answer(world, { ids: ['a1'] });
    await answer(world, { ids: ['a2'], topicSeconds: 60 });
    world.now += HOUR * 1_000;
    await answer(world, { ids: ['a1'] });
    expect(idsIn(world)).toEqual(['a1', 'a2', 'a2', 'a1']);
  });

  it("by key gets its original's id, and leaves its own id free", async () => {
    const [first] = await answer(world, { ids: ['a1'], keys: key('k') });
    expect(await answer(world, { ids: ['a2'], keys: key('k') })).toEqual([
      { ...first, duplicate: true, id: 'a1' },
    ]);
    await answer(world, { ids: ['a2'] });
    expect(idsIn(world)).toEqual(['a1', 'a2']);
  });

  it("by id keeps its key beyond the topic's window", async () => {
    const [first] = await answer(world, { ids: ['a1'] });
    const duplicate = [{ ...first, duplicate: true }];
    expect(await answer(world, { ids: ['a1'], keys: key('k') })).toEqual(duplicate);
    world.now += 2 * HOUR * 1_000;
    expect(await answer(world, { ids: ['a1'], keys: key('k') })).toEqual(duplicate);
  });

  it('with other content is refused only if the first request was stored', async () => {
    await answer(world, { ids: ['a1'], keys: key('k', 'one'), ending: 'refuses' });
    await answer(world, { ids: ['a2'], keys: key('k', 'two') });
    await expect(answer(world, { ids: ['a3'], keys: key('k', 'one') })).rejects.toThrow(
      IdempotencyKeyReused,
    );
    expect(idsIn(world)).toEqual(['a2']);
  });

  it("is not made by an Idempotency-Key that looks like a module's key", async () => {
    await answer(world, { ids: ['a1'], keys: key('k', 'one') });
    await answer(world, { ids: ['a2'], keys: key('k') });
    expect(idsIn(world)).toEqual(['a1', 'a2']);
  });

  it('of a stored event lets the rest of its batch keep its reservations', async () => {
    await answer(world, withOwnKeys(['a1']));
    const release = () => Promise.reject(new Error('A release costs two more commits.'));
    const ids = ['a2', 'a1', 'a3'];
    const outcomes = await answer(world, {
      ...withOwnKeys(ids),
      change: ({ store }) => ({ store: { ...store, release } }),
    });
    expect(faultsOf(world, ids, outcomes)).toEqual([]);
  });

  it('that stays undecided holds back only the later events of its partition', async () => {
    const ids = ['a0', 'a1', 'a2', 'b1', 'c1', 'd1', 'e1'];
    const positions = (await answer(new SimulatedWorld(), withOwnKeys(ids))) as Position[];
    const isHeld = positions.map(
      ({ partition }, at) => at > 0 && partition === positions[1]!.partition,
    );
    expect(isHeld.slice(1)).toContain(false);
    void publish(world, { ...withOwnKeys(['a1']), step: stoppingAt(world, 2).step });
    await world.run();
    const change: Request['change'] = ({ store }) => {
      const find: ReservationStore['find'] = async (keys) =>
        (await store.find(keys)).map((reservation) => ({ ...reservation, ageMs: 0 }));
      return { store: { ...store, find } };
    };
    const outcomes = await answer(world, { ...withOwnKeys(ids), change });
    expect(outcomes.map((outcome) => outcome instanceof RepeatUndecided)).toEqual(isHeld);
    expect([...idsIn(world)].sort()).toEqual(ids.filter((_, at) => !isHeld[at]));
  });

  it('gives up without sending if its reservations always take too long', async () => {
    const step = () => world.pause(1_500);
    await expect(answer(world, { ids: ['a1'], step })).rejects.toThrow(RepeatUndecided);
    expect(idsIn(world)).toEqual([]);
  });
});
