import { LogRequestInvalid, LogTopicGone } from '#kafka/client/log.errors.js';
import { kafkaGate } from './gates.js';

it.each([
  [new LogTopicGone('It does not exist.'), ['m.migrating.1']],
  [new LogRequestInvalid('Deletion is disabled.'), []],
])('closes the gate of a Kafka only if it could open it again: %s', async (answer, expected) => {
  const created: string[] = [];
  const admin = {
    deleteTopic: () => Promise.reject(answer),
    createTopic: async ({ name }: { name: string }) => created.push(name),
  };
  const [{ status }] = await Promise.allSettled([kafkaGate(admin as never, 'm.').close('1')]);
  expect([created, status]).toEqual([expected, expected.length > 0 ? 'fulfilled' : 'rejected']);
});
