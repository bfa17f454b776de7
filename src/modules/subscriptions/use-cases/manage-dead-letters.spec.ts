import { ADMIN } from '#kits/auth/principal.js';
import { ManageDeadLetters } from './manage-dead-letters.js';

describe('a dead letter of a webhook with several topics', () => {
  it.each([
    ['deleted', 'acme', undefined],
    ['deleted', null, 7],
    ['present', 'acme', 7],
  ])('from a %s topic shows the tenant %s the data %s', async (topic, tenant, data) => {
    const letters = new ManageDeadLetters(
      { execute: async () => ({ deadLetter: { topic }, event: { id: 'a', data: 7 } }) } as never,
      { get: async () => ({ topic: 'present', deletedTopics: ['deleted'] }) } as never,
      {} as never,
      {} as never,
    );
    expect((await letters.get({ ...ADMIN, tenant }, 'hook', '1')).event).toEqual({ id: 'a', data });
  });
});
