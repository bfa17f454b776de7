import {
  applyTally,
  healthOf,
  KEPT_PER_REASON,
  noActivity,
  reasons,
  Tally,
  type Reason,
} from './source-activity.js';

const MINUTE = 60_000;

type Request = Reason | 'accepted';

function tallyOf(requests: readonly Request[], atMs: number): Tally {
  const tally = new Tally();
  for (const reason of requests) {
    if (reason === 'accepted') tally.accept(atMs);
    else tally.refuse({ at: new Date(atMs), reason, detail: '', eventId: null, eventType: null });
  }
  return tally;
}

/** The state, reason and news after each save. At minute 5,000, the owner changes the source. */
function history(...saves: (readonly [minute: number, ...Request[]])[]): readonly string[] {
  let activity = noActivity(new Date(0));
  return saves.map(([minute, ...requests]) => {
    const version = minute < 5_000 ? 1 : 2;
    const update = applyTally(
      activity,
      tallyOf(requests, minute * MINUTE),
      version,
      minute * MINUTE,
    );
    activity = update.activity;
    return [activity.state, activity.reason, update.news].filter(Boolean).join(' ');
  });
}

const thrice = (reason: Reason): Reason[] => [reason, reason, reason];
const wrong = 'signature-mismatch';

describe('the health of a source', () => {
  it('fails at the third refusal, and says so once, until it accepts a request', () => {
    expect(history([0, wrong], [1, wrong], [2, wrong], [30, wrong], [31, 'accepted'])).toEqual([
      'waiting',
      'waiting',
      `failing ${wrong} source.refusing`,
      `failing ${wrong}`,
      'healthy source.recovered',
    ]);
  });

  it('counts unsigned requests only until the source has accepted one', () => {
    const scans = thrice('signature-missing');
    expect(history([0, ...scans])).toEqual(['failing signature-missing source.refusing']);
    expect(history([0, 'accepted'], [999, ...scans])).toEqual(['healthy', 'healthy']);
  });

  it('bears forged requests while the provider gets through', () => {
    expect(
      history(
        [0, 'accepted'],
        [59, ...thrice(wrong), ...thrice('too-large'), ...thrice('flooded')],
        [61, ...thrice(wrong), 'accepted', 'too-large'],
        [122, wrong],
      ),
    ).toEqual(['healthy', 'healthy', 'healthy', 'healthy']);
  });

  it('fails if a secret that worked no longer does, and names that before noise', () => {
    expect(history([0, 'accepted'], [1, ...thrice(wrong)], [60, wrong])[2]).toBe(
      `failing ${wrong} source.refusing`,
    );
    expect(history([0, wrong, wrong, 'signature-missing'])[0]).toContain(wrong);
  });

  it('lets a stranger raise one false alarm, until the source changes or is quiet for a week', () => {
    const pause = (from: number, minutes: number) =>
      [
        [from, 'accepted'],
        [from + minutes, ...thrice(wrong)],
      ] as const;
    const saves = [
      ...pause(0, 100),
      ...pause(200, 4_000),
      ...pause(5_000, 100),
      ...pause(6_000, 7 * 24 * 60),
    ];
    const alarm = `failing ${wrong} source.refusing`;
    const afterPauses = history(...saves).filter((_, index) => index % 2 === 1);
    expect(afterPauses).toEqual([alarm, 'healthy', alarm, alarm]);
  });

  it.each(['rate-limited', 'rejected', 'unavailable'] as const)(
    'fails at one loss by %s, also among accepted requests',
    (loss) => {
      expect(history([0, 'accepted', loss, 'accepted'])).toEqual([
        `failing ${loss} source.refusing`,
      ]);
    },
  );

  it('announces a source that flaps once in 15 minutes', () => {
    expect(
      history([0, 'rejected'], [1, 'accepted'], [2, 'rejected'], [3, 'accepted'], [15, 'rejected']),
    ).toEqual([
      'failing rejected source.refusing',
      'healthy source.recovered',
      'failing rejected',
      'healthy',
      'failing rejected source.refusing',
    ]);
  });
});

describe('the warning of a source that has worked', () => {
  /** The health at a minute, after these requests in each of the given minutes. */
  function shown(minute: number, minutes: readonly number[], requests: readonly Request[]) {
    let { activity } = applyTally(noActivity(new Date(0)), tallyOf(['accepted'], 0), 1, 0);
    for (const each of minutes) {
      const update = applyTally(activity, tallyOf(requests, each * MINUTE), 1, each * MINUTE);
      expect(update.news).toBeUndefined();
      activity = update.activity;
    }
    return healthOf(activity, minute * MINUTE);
  }
  const TEN_MINUTES = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
  const ten = (reason: Reason) => Array<Reason>(10).fill(reason);

  it.each(reasons.slice(0, reasons.indexOf('rate-limited')))(
    'shows if it only refuses by %s, but not if the provider gets through',
    (reason) => {
      expect(shown(10, TEN_MINUTES, ten(reason))).toMatchObject({
        state: 'warning',
        reason,
        since: MINUTE,
        message: expect.stringContaining('last 100 requests'),
      });
      expect(shown(10, TEN_MINUTES, ['accepted', ...ten(reason)]).state).toBe('healthy');
    },
  );

  it('does not show for the visits of scanners, and ends after their noise', () => {
    const noise = ten('signature-missing');
    expect(shown(50, [1, 20, 40], noise).state).toBe('healthy');
    expect(shown(25, TEN_MINUTES, noise).state).toBe('healthy');
  });

  it('shows five minutes after ten wrong signatures, and stays', () => {
    const requests = [...ten(wrong), 'signature-missing'] as const;
    expect([5, 6, 999].map((minute) => shown(minute, [1], requests).reason)).toEqual([
      null,
      wrong,
      wrong,
    ]);
    expect(shown(30, [1], thrice(wrong)).state).toBe('healthy');
  });

  it('shows while a path finds nothing; a handshake does not end it', () => {
    let activity = noActivity(new Date(0));
    const seen = ([['idFrom', 'keyFrom'], undefined, ['keyFrom'], []] as const).map((notFound) => {
      const tally = new Tally();
      tally.accept(0, notFound);
      ({ activity } = applyTally(activity, tally, 1, 0));
      return healthOf(activity, 0).reason;
    });
    expect(seen).toEqual(['id-not-found', 'id-not-found', 'key-not-found', null]);
    expect(activity.notFound).toEqual({ idFrom: 1, keyFrom: 2 });
  });
});

describe('a tally', () => {
  it('counts a flood, and keeps only the last refusals of each reason', () => {
    const tally = tallyOf(['rejected', ...Array<Reason>(1_000).fill(wrong)], 0);
    expect(tally.refusals).toHaveLength(1 + KEPT_PER_REASON);
    const { refused } = applyTally(noActivity(new Date(0)), tally, 1, 0).activity;
    expect(refused).toEqual({ rejected: 1, [wrong]: 1_000 });
  });
});
