import { uniqueName, type MillraceClient } from '../support/client.js';
import { cases } from '../support/property-cases.js';
import { layout, useMillrace } from '../support/use-millrace.js';

/** States travel through Kafka in both layouts, but a read can overtake them best between processes. */
const ROUNDS = cases(layout === 'split' ? 400 : 100);
const AT_ONCE = 8;
const ROUNDS_PER_TOPIC = 10;

const millrace = useMillrace();

// Uses new entities at once, through whichever process owns the next route: a key and a
// subscription in each of the rounds, a topic and a schema in each tenth.
describe('read your writes', () => {
  it(`works ${ROUNDS} times for a new key and a new subscription, and for new topics and schemas`, async () => {
    const faults: string[] = [];
    const topics = Array.from({ length: ROUNDS / ROUNDS_PER_TOPIC }, (_, n) => n).values();
    const work = async (): Promise<void> => {
      for (const topic of topics) faults.push(...(await useNewThings(millrace(), topic)));
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    expect(faults).toEqual([]);
  }, 600_000);
});

/** Creates a topic, and then ten times a key and a subscription on it. */
async function useNewThings(client: MillraceClient, round: number): Promise<readonly string[]> {
  const faults: string[] = [...(await useNewSchema(client, round))];
  const topic = await client.createTopic({ partitions: 1 }, uniqueName(`new-${round}`));
  for (let turn = 0; turn < ROUNDS_PER_TOPIC; turn += 1) {
    const key = await client.createKey({ scopes: ['publish', 'consume'], topics: [topic] });
    const id = `${topic}-${turn}`;
    const user = client.as(key);
    const published = await user.call('POST', `/v1/topics/${topic}/events?id=${id}`, {
      json: turn,
    });
    if (published.status !== 202) faults.push(`${id}: publish answered ${published.status}`);
    const stream = await client.createStream(topic);
    if (!(await arrives(user, stream, id))) faults.push(`${id}: did not arrive`);
  }
  return faults;
}

/** Registers a schema, which must apply to the next event. */
async function useNewSchema(client: MillraceClient, round: number): Promise<readonly string[]> {
  const topic = await client.createTopic({ requireSchemas: true }, uniqueName(`held-${round}`));
  const schema = { type: 'object', required: ['total'] };
  await client.must('PUT', `/v1/topics/${topic}/schemas/paid`, { json: { schema } });
  const path = `/v1/topics/${topic}/events?type=paid`;
  const { status } = await client.call('POST', path, { json: { total: round } });
  return status === 202 ? [] : [`${topic}: publish under a new schema answered ${status}`];
}

interface Poll {
  readonly events: readonly { readonly event: { readonly id: string } }[];
  readonly cursor: string;
}

/** Reads a stream from its start until an event arrives, or no more do. */
async function arrives(user: MillraceClient, stream: string, id: string): Promise<boolean> {
  let position = '';
  for (;;) {
    const path = `/v1/streams/${stream}/events?waitSeconds=10&limit=100${position}`;
    const read = await user.must<Poll>('GET', path, { headers: { accept: 'application/json' } });
    if (read.events.some(({ event }) => event.id === id)) return true;
    if (read.events.length === 0) return false;
    position = `&cursor=${encodeURIComponent(read.cursor)}`;
  }
}
