import { ConfluentSession, ownOf, type SessionConsumer } from './confluent-session.js';
import type { MessagePayload } from './session.js';

const PARTITION = { topic: 'orders', partition: 0 };

/**
 * A member seeks to offset 0, and the client then hands it records with these offsets.
 * @returns the offsets that the session lets through, and those to which it has sought
 */
async function read(...offsets: number[]) {
  const [passed, seeks] = [[] as number[], [] as number[]];
  let onSeek = (): void => {};
  const nextSeek = () => new Promise<void>((resolve) => (onSeek = resolve));
  const client = {
    seek({ offset }: { offset: string }) {
      seeks.push(Number(offset));
      onSeek();
    },
    pause() {},
    resume() {},
    dependentAdmin: () => ({
      fetchTopicOffsets: async () => [{ partition: 0, low: '0', high: '100' }],
    }),
    _getInternalClient: () => ({ on() {} }),
  } as unknown as SessionConsumer;
  const service = { fromBeginning: false, cacheMs: Infinity, logger: console, handle() {} };
  const session = new ConfluentSession(client, service);
  session.add(PARTITION, true);
  session.fetchFrom(PARTITION, 0);
  await nextSeek();
  for (const offset of offsets) {
    const payload = { ...PARTITION, message: { offset: String(offset) } } as MessagePayload;
    if (session.mayHaveSkippedTo(payload)) await nextSeek();
    else passed.push(offset);
  }
  return { passed, seeks };
}

describe("a session on Confluent's client", () => {
  it("fetches again what the client skips when it jumps to the log's end after a seek", async () => {
    expect(await read(0, 3, 1, 2, 3)).toEqual({ passed: [0, 1, 2, 3], seeks: [0, 1] });
  });

  it('accepts a gap that comes twice, and all later ones', async () => {
    expect(await read(0, 2, 2, 4, 6)).toEqual({ passed: [0, 2, 4, 6], seeks: [0, 1] });
  });
});

it("gives a job's header without a value as an empty Buffer, like Confluent's client", () => {
  const headers = { none: null, twice: [null, Buffer.from('a')] };
  const record = { offset: '0', timestamp: '0', key: null, value: null, headers };
  const empty = Buffer.alloc(0);
  expect(ownOf(record, 'queue').headers).toEqual({ none: empty, twice: [empty, Buffer.from('a')] });
});
