import { FieldInvalid } from '#lib/http/request-errors.js';
import { checkedRights as check, type KeyRights } from './key-rights.js';

const checkedRights = (given: KeyRights) =>
  check(given, (id) => (id === 'mail' ? ['mails'] : undefined));

const rights = (more: Partial<KeyRights> = {}): KeyRights => ({
  scopes: ['publish'],
  topics: null,
  publishTopics: null,
  subscriptions: null,
  tenant: null,
  ...more,
});

describe('the rights of a key', () => {
  it('are stored without duplicates', () => {
    const given = rights({ scopes: ['publish', 'publish'], topics: ['a', 'a'], subscriptions: [] });
    expect(checkedRights(given)).toEqual(
      rights({ scopes: ['publish'], topics: ['a'], subscriptions: [] }),
    );
  });

  it.each([
    [{ subscriptions: ['mail'] }, ['mails']],
    [{ subscriptions: ['mail'], publishTopics: ['audit'] }, ['mails', 'audit']],
    [{ subscriptions: ['later'], publishTopics: ['audit'] }, ['audit']],
    [{ subscriptions: [] }, []],
    [{}, null],
  ])('with %j let it publish only to %j', (limits, topics) => {
    expect(checkedRights(rights(limits)).publishTopics).toEqual(topics);
  });

  it('may include admin only without limits', () => {
    expect(checkedRights(rights({ scopes: ['admin'] })).scopes).toEqual(['admin']);
    for (const limit of [{ topics: ['a'] }, { subscriptions: [] }, { tenant: 'acme' }]) {
      expect(() => checkedRights(rights({ scopes: ['admin', 'publish'], ...limit }))).toThrow(
        FieldInvalid,
      );
    }
  });

  it.each([
    { scopes: [] },
    { topics: [''] },
    { topics: ['a/b'] },
    { topics: ['x'.repeat(250)] },
    { subscriptions: ['Upper'] },
    { subscriptions: ['later'] },
    { publishTopics: ['audit'] },
    { tenant: '' },
    { tenant: 'a\nb' },
    { tenant: 'a\ufffe' },
  ])('must not be %j', (wrong) => {
    expect(() => checkedRights(rights(wrong))).toThrow(FieldInvalid);
  });

  it('may contain any topic name that Kafka allows', () => {
    expect(checkedRights(rights({ topics: ['Orders.v1_x-Y'] })).topics).toEqual(['Orders.v1_x-Y']);
  });
});
