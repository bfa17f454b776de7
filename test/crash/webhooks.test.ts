import { eventually } from '../support/eventually.js';
import type { Disturbance } from './checker/check-webhook.js';
import { Audience, characters, tenantOf } from './support/audience.js';
import { Load } from './support/load.js';
import { createLoadTopic, RealMillrace, type Part } from './support/real-millrace.js';

const { ordered, unordered, limited, tenants, debounced, failing, hanging, hopeless } = characters;
const KEYS = 8;
const PAUSE_MS = 50;
const EVENTS_BETWEEN = 150;
/** Each kill meets a Millrace that has just recovered from the one before. */
const PARTS: readonly Part[] = ['everything', 'broker', 'postgres', 'application'];

const moreThan = (count: number) => (now: number) => now > count;

describe('kill -9 while webhooks are delivered', () => {
  let millrace: RealMillrace;
  let audience: Audience;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
  });
  afterEach(() => audience.leave());
  afterAll(() => millrace.remove());

  /** Kills a part, and restarts it if nobody else does. @returns the time of the disturbance */
  const disturb = async (part: Part, load: Load): Promise<Disturbance> => {
    const applicationGoes = part === 'everything' || part === 'application';
    const disturbance = await audience.during(async () => {
      await millrace.kill(part);
      if (!applicationGoes) await eventually(() => load.count, moreThan(load.count + KEYS), 60);
    });
    if (applicationGoes) await millrace.start();
    return disturbance;
  };

  it('of each part loses no event, keeps the order of each key, and causes only necessary duplicates', async () => {
    await createLoadTopic(millrace, 'killed', []);
    const invited = [ordered, unordered, limited, tenants, debounced, failing, hanging, hopeless];
    audience = await Audience.invite(millrace, 'killed', invited);
    const load = new Load(millrace, { topic: 'killed', keys: KEYS, pauseMs: PAUSE_MS, tenantOf });
    const disturbances: Disturbance[] = [];
    for (const part of PARTS) {
      await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
      disturbances.push(await disturb(part, load));
    }
    await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
    const acknowledged = await load.stop();
    await audience.drain();
    expect((await audience.check(acknowledged, disturbances)).faults).toEqual([]);
    expect(audience.witness(debounced).taken).toBeLessThan(acknowledged.length);
  }, 600_000);

  it('leaves a Millrace that stops with exit code 0', async () => {
    expect(await millrace.stop()).toBe(0);
  });
});
