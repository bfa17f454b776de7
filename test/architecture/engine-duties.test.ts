import { resolve } from 'node:path';

import { readSources } from './support/sources.js';

const engine = readSources(
  resolve(import.meta.dirname, '../..'),
  'src/engine',
  'src/modules/queues/leasing',
  'src/modules/webhooks/sending',
)
  .filter(({ path }) => !/\.spec\.ts$|\/testing\//.test(path))
  .map(({ text }) => text.replace(/\/\*\*[^]*?\*\/|\/\/.*/g, ''))
  .join('\n');

const classesIn = (code: string) =>
  Array.from(code.matchAll(/^(?:export )?(?:abstract )?class (\w+)[^]*?^}$/gm), ([body, name]) => ({
    name: name!,
    body,
  }));

/**
 * A lane or a subscriber that sleeps loses all its fields. Each is safe for one of three reasons:
 * - `guarded`: while it matters, `wholeRow`, `maySleep` or a condition's `keepsAwake` refuses sleep.
 * - `rebuilt`: it follows from the definition, the stored rows or the next `pump`.
 * - `dropped`: starting anew does no harm.
 */
const IN_SLEEP: Record<string, Partial<Record<'guarded' | 'rebuilt' | 'dropped', string>>> = {
  Subscriber: {
    guarded: 'budget groups limitWatch delayed awakeLanes lanes rate',
    rebuilt: 'topics isGathered sharesRate wakeTimer wakeAt',
    dropped: 'sharedRate',
  },
  PushSubscriber: {
    guarded: 'breaker suspects running target slots busy extra probe holdUntil gone',
    rebuilt: 'gate holder isStopped',
    dropped: 'backlog probeSearch limit hasEnded loadAgainAt quietUntil',
  },
  BatchingSubscriber: { guarded: 'requests', dropped: 'accepted blamesEvents' },
  PullSubscriber: {
    guarded: 'all awake polls watchers chooser breaker reading settling cancellations',
    rebuilt: 'attemptTimeoutMs waitsUntil gate policy cap',
    dropped: 'unhandled heldSince workers duplicates results',
  },
  OwnedLane: {
    guarded: 'lane inFlight isHeld budget overflowReader missedEvents closed',
    rebuilt: 'topic catchUp lookAheadBytes holder mayLookAhead',
    dropped: 'idleSince',
  },
  Lane: {
    guarded: 'outcomes checkpoints limits overflow delays debounce journal order rows contents',
    rebuilt: 'subscriptionUid position bound rules reading parts orderChange',
  },
  BatchingLane: { guarded: 'batches closesAt' },
  LeasingLane: {
    guarded: 'leases unique unread states',
    rebuilt: 'jobs',
    dropped: 'reviewedBefore',
  },
};

const FIELD = /^ {2}(?:(?:private|protected|override|readonly) )*(#?\w+)[!?]?(?::| =)/gm;

const fieldsIn = (code: string): string[] =>
  classesIn(code)
    .filter(({ name, body }) => name in IN_SLEEP || /^.* extends \w*(Lane|Subscriber) /.test(body))
    .flatMap(({ name, body }) =>
      Array.from(body.matchAll(FIELD), ([, field]) => `${name}.${field}`),
    )
    .sort();

/** The methods that let go of a delivery without recording an outcome, and why they may. */
const WITHOUT_OUTCOME = {
  'BatchingSubscriber.onAccepted': 'A webhook has no outcomes.',
  'LaneCheckpoints.stored': 'The dead letter has its outcome already.',
  'LaneContents.remove': 'It is the last step of the other methods.',
  'LaneDelays.endDeferred': 'The message goes on waiting in its row.',
  'LaneOutcomes.delivered': 'Its callers are checked.',
  'JobOutcomes.ack': 'Its callers are checked.',
  'UnreadEnds.forget': 'The caller of settle has recorded it.',
  'UnreadEnds.settle': 'Its callers are checked.',
  'UnreadEnds.stored': 'The caller of settle has recorded it.',
  'PushSubscriber.applyOutcome': 'A webhook has no outcomes.',
};

const ENDS =
  /(contents\.(close|forget|leaveToRow)|delivery\.(finish|deadLetter|acknowledge)|outcomes\.delivered|jobs\.ack|unread\.settle)\(/;
/** A periodic task makes the outcomes of gaps. */
const RECORDS = /(journal\.(outcome|gap)|\.recordAck)\(/;

function endsWithoutOutcome(code: string): string[] {
  const methods = classesIn(code).flatMap(({ name, body }) =>
    Array.from(
      body.matchAll(/^ {2}(?:\w+ )*(?!constructor)(\w+)[(<][^]*?^ {2}}$/gm),
      ([text, method]) => ({
        name: `${name}.${method}`,
        text,
      }),
    ),
  );
  const functions = Array.from(
    code.matchAll(/^(?:\w+ )*function (\w+)[^]*?^}$/gm),
    ([text, name]) => ({ name: name!, text }),
  );
  return [...methods, ...functions]
    .filter(({ text }) => ENDS.test(text) && !RECORDS.test(text))
    .map(({ name }) => name)
    .sort();
}

describe('the delivery engine', () => {
  it('says in IN_SLEEP what becomes of each field of a lane or a subscriber', () => {
    const listed = Object.entries(IN_SLEEP).flatMap(([name, reasons]) =>
      Object.values(reasons).flatMap((fields) =>
        fields.split(' ').map((each) => `${name}.${each}`),
      ),
    );
    expect(fieldsIn(engine)).toEqual(listed.sort());
  });

  it('records an outcome wherever it ends a message, or says in WITHOUT_OUTCOME why not', () => {
    expect(endsWithoutOutcome(engine)).toEqual(Object.keys(WITHOUT_OUTCOME).sort());
  });

  it('is found out when a lane gets new state, or a new end', () => {
    const stray = `
class ExpiringLane extends Lane {
  private expired = 0;
  expire(delivery: Delivery): void {
    this.contents.close(delivery);
  }
}`;
    expect(fieldsIn(stray)).toEqual(['ExpiringLane.expired']);
    expect(endsWithoutOutcome(stray)).toEqual(['ExpiringLane.expire']);
  });
});
