import { eventually } from '../support/eventually.js';
import { Audience, characters, targets } from './support/audience.js';
import { Load } from './support/load.js';
import { webhookBugs, type Bug } from './support/planted-bugs.js';
import { PlantedCopy } from './support/planted-copy.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';

const { hopeless, slow } = characters;
const { busy, stuck } = targets;

/** With a bug, some work may never end. Correct code may need long on a busy machine. */
const drainSeconds = (bugs: readonly Bug[]): number => (bugs.length > 0 ? 20 : 240);

/** Kills the program under load, waits until everything is settled, and returns the faults. */
async function faultsAfterKill(millrace: RealMillrace, audience: Audience, boundSeconds: number) {
  const load = new Load(millrace, { topic: 'planted', keys: 8, pauseMs: 50 });
  await eventually(
    () => audience.webhook(stuck).stats(),
    // Enough events below the floor, at any load: only their rows remember them.
    ({ waitingInOrder, partitions }) =>
      waitingInOrder > 100 + partitions.reduce((sum, { lag }) => sum + lag, 0),
    60,
  );
  const killed = await audience.during(() => millrace.kill('application'));
  await millrace.start();
  await eventually(
    () => load.count,
    (count) => count > 200,
    60,
  );
  const acknowledged = await load.stop();
  const undrained = await audience.drain(boundSeconds).then(
    () => [],
    () => ['undrained'],
  );
  const { faults } = await audience.check(acknowledged, [killed]);
  return [...undrained, ...faults];
}

/** The faults that the checker finds in one installation of a program with these bugs. */
async function faultsWith(bugs: readonly Bug[]): Promise<string> {
  const copy = await PlantedCopy.make(...bugs.map(({ plant }) => plant));
  const cleanUps = [() => copy.remove()];
  try {
    const millrace = await RealMillrace.create(copy.program);
    cleanUps.unshift(() => millrace.remove());
    await createLoadTopic(millrace, 'planted', []);
    const audience = await Audience.invite(millrace, 'planted', [busy, slow, stuck, hopeless]);
    cleanUps.push(() => audience.leave());
    return (await faultsAfterKill(millrace, audience, drainSeconds(bugs))).join('\n');
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

/** A kill can meet a moment in which a bug does no harm. Correct code gets no second try. */
const TRIES_FOR_A_BUG = 3;

/** Each run costs two starts, so bugs with independent faults share one. */
const runs = [
  ...webhookBugs.filter(({ sharesRun }) => !sharesRun).map((bug) => [bug]),
  webhookBugs.filter(({ sharesRun }) => sharesRun),
].map((bugs) => [bugs.map(({ name }) => name).join('; '), bugs] as const);

describe('the checker of webhooks, after a kill under load', () => {
  it('finds no fault in correct code', async () => {
    expect(await faultsWith([])).toBe('');
  }, 900_000);

  it.each(runs)(
    'detects what was planted: %s',
    async (_, bugs) => {
      let missed: readonly Bug[] = bugs;
      for (let tries = 0; missed.length > 0 && tries < TRIES_FOR_A_BUG; tries += 1) {
        const faults = await faultsWith(missed);
        missed = missed.filter(({ fault }) => !fault.test(faults));
      }
      expect(missed).toEqual([]);
    },
    900_000,
  );
});
