import { untilMatches, untilPasses } from '../support/until-passes.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { Witness } from './support/witness.js';

const TOPICS = ['orders', 'bills', 'parcels'];
const REFUSAL = /503.*HEALTH\.MEMORY_FULL/;

let millrace: RealMillrace;
let witness: Witness;

beforeAll(async () => {
  witness = await Witness.listen();
  const NODE_OPTIONS = '--max-old-space-size=136 --max-semi-space-size=16';
  millrace = await RealMillrace.create(undefined, { NODE_OPTIONS });
});
afterAll(() => Promise.all([millrace.remove(), witness.goAway()]));

async function warnsAndDelivers(sequence: number): Promise<void> {
  const warning = { name: 'memory', ok: true, detail: expect.stringContaining("heap's memory") };
  await untilMatches(() => call(millrace, 'GET', '/readyz'), {
    checks: expect.arrayContaining([warning]),
  });
  await call(millrace, 'POST', '/v1/topics/orders/events', { key: 'key-1', sequence });
  await untilPasses(async () => expect(witness.taken).toBe(sequence));
}

it('refuses an import that would fill the heap, and still delivers, also after a kill', async () => {
  for (const topic of TOPICS) await createLoadTopic(millrace, topic, []);
  const definition = { kind: 'webhook', topics: TOPICS, webhook: { url: witness.url } };
  await call(millrace, 'POST', '/v1/subscriptions', definition);
  let count = 0;
  const importAll = async () => {
    for (;;)
      await call(millrace, 'POST', '/v1/subscriptions', {
        ...definition,
        tenant: `t${(count += 1)}`,
      });
  };
  await Promise.all(Array.from({ length: 32 }, () => expect(importAll()).rejects.toThrow(REFUSAL)));
  expect(count).toBeGreaterThan(1_000);
  await warnsAndDelivers(1);

  await millrace.kill('application');
  await millrace.start();
  await warnsAndDelivers(2);
}, 600_000);
