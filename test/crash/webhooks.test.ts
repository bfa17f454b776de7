import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { localCertificate } from '../support/certificate.js';
import { eventually } from '../support/eventually.js';
import type { Acknowledged } from './checker/check-delivery.js';
import { checkWebhook, type Disturbance } from './checker/check-webhook.js';
import { Audience, characters, tenantOf } from './support/audience.js';
import { Load } from './support/load.js';
import { createLoadTopic, RealMillrace, type Part } from './support/real-millrace.js';
import { Webhook } from './support/webhook.js';
import { takes, Witness } from './support/witness.js';

const { ordered, unordered, limited, tenants, debounced, failing, hanging, hopeless } = characters;
const KEYS = 8;
const PAUSE_MS = 50;
const EVENTS_BETWEEN = 150;
/** Each kill meets a Millrace that has just recovered from the one before. */
const PARTS: readonly Part[] = ['everything', 'broker', 'postgres', 'application'];

const moreThan = (count: number) => (now: number) => now > count;

/** The faults of a webhook with several topics. They share keys, so only message ids differ. */
function faultsByTopic(
  witness: Witness,
  topics: readonly (readonly Acknowledged[])[],
  disturbances: readonly Disturbance[],
): readonly string[] {
  return topics.flatMap((events) => {
    const ids = new Set(events.map(({ messageId }) => messageId));
    const attempts = witness.attempts.filter(({ messageId }) => ids.has(messageId));
    return checkWebhook(events, { ordered: true, attempts, deadLetters: [], disturbances }).faults;
  });
}

describe('kill -9 while webhooks are delivered over HTTPS and HTTP', () => {
  let folder: string;
  let millrace: RealMillrace;
  let audience: Audience;
  let both: Webhook;
  let ofBoth: Witness;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'millrace-authority-'));
    const authority = join(folder, 'ca.pem');
    await writeFile(authority, localCertificate);
    millrace = await RealMillrace.create(undefined, { NODE_EXTRA_CA_CERTS: authority });
    ofBoth = await Witness.listen(({ key, sequence, attempt }) =>
      attempt === 1 && (sequence + 7 * key) % 50 === 0 ? 500 : 200,
    );
  });
  afterEach(() => Promise.all([audience.leave(), ofBoth.goAway()]));
  afterAll(() => Promise.all([millrace.remove(), rm(folder, { recursive: true })]));

  /** Kills a part, and restarts it if nobody else does. @returns the time of the disturbance */
  const disturb = async (part: Part, load: Load): Promise<Disturbance> => {
    const applicationGoes = part === 'everything' || part === 'application';
    const disturbance = await audience.during(async () => {
      await millrace.kill(part);
      if (!applicationGoes) await eventually(() => load.count, moreThan(load.count + KEYS), 60);
    }, both);
    if (applicationGoes) await millrace.start();
    return disturbance;
  };

  it('of each part loses no event, keeps the order of each key, and causes only necessary duplicates', async () => {
    await createLoadTopic(millrace, 'killed', []);
    const invited = [ordered, unordered, limited, tenants, debounced, failing, hanging, hopeless];
    audience = await Audience.invite(millrace, 'killed', invited, 'https');
    await createLoadTopic(millrace, 'second', []);
    both = await Webhook.create(millrace, 'both', {
      topics: ['killed', 'second'],
      transform: { omit: ['padding'] },
      url: ofBoth.url,
      settings: ordered.settings,
    });
    const plan = { keys: KEYS, pauseMs: PAUSE_MS, bytes: 1, tenantOf };
    const load = new Load(millrace, { ...plan, topic: 'killed' });
    const second = new Load(millrace, { ...plan, topic: 'second', keys: 2 });
    const disturbances: Disturbance[] = [];
    for (const part of PARTS) {
      await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
      disturbances.push(await disturb(part, load));
    }
    await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
    const [acknowledged, inSecond] = await Promise.all([load.stop(), second.stop()]);
    ofBoth.behave(takes);
    await audience.drain();
    expect((await audience.check(acknowledged, disturbances)).faults).toEqual([]);
    expect(audience.witness(debounced).taken).toBeLessThan(acknowledged.length);

    await both.drained(60);
    expect(faultsByTopic(ofBoth, [acknowledged, inSecond], disturbances)).toEqual([]);
    expect(audience.witness(ordered).attempts[0]).toHaveProperty('padding');
    expect(ofBoth.attempts.filter((each) => 'padding' in each)).toEqual([]);
  }, 600_000);

  it('leaves a Millrace that stops with exit code 0', async () => {
    expect(await millrace.stop()).toBe(0);
  });
});
