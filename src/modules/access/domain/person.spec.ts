import { NoRole } from './access.errors.js';
import { nameOf, personIdOf, roleOf, withUserInfo } from './person.js';

const ada = { iss: 'https://id.example', sub: '1' };
const verified = (email: string) => ({ email, email_verified: true });
const roleBy = (claim: string, value: string, claims: object) =>
  roleOf([{ claim, value, role: 'viewer', topics: null }], { ...ada, ...claims }).role;

describe('a person', () => {
  it.each([
    ['groups', 'a', { groups: 'a' }],
    ['https://x.example/roles', 'a', { 'https://x.example/roles': ['b', 'a'] }],
    ['access.my.app.roles', 'a', { access: { 'my.app': { roles: ['a'] } } }],
    ['roles', 'view', { roles: { view: { 123: 'org.example' } } }],
    ['roles.view', '123', { roles: { view: { 123: 'org.example' } } }],
    ['email', 'Ada@k.example', { email: 'ada@K.example', email_verified: 'true' }],
    ['email', '*@k.example', verified('ada@k.example')],
  ])('matches %s = %s', (claim, value, claims) => {
    expect(roleBy(claim, value, claims)).toBe('viewer');
  });

  it.each([
    ['groups', 'admin', { groups: 'no-admin' }],
    ...[false, 'False', null, 0, '0', '', [], {}, { granted: false }].map(
      (admin): [string, string, object] => ['roles', 'admin', { roles: { admin } }],
    ),
    ['email', '*@k.example', { email: { 'ada@k.example': true }, email_verified: true }],
    ['constructor.name', 'Object', {}],
    ['email', '*@k.example', { email: 'ada@k.example', email_verified: 'false' }],
    ['email', '*@k.example', verified('ada@ok.example')],
    ['email', '*@k.example', verified('ada@\u212a.example')],
  ])('does not match %s = %s with %j', (claim, value, claims) => {
    expect(() => roleBy(claim, value, claims)).toThrow(NoRole);
  });

  it('learns that Entra has left out the groups', () => {
    expect(() => roleBy('groups', 'a', { _claim_names: { groups: 'src1' } })).toThrow('app roles');
  });

  it("cannot take somebody else's name or id", () => {
    const email = 'boss@k.example';
    expect(nameOf({ ...ada, preferred_username: email })).toMatch(/^boss@k.example \(\w{8}\)$/);
    expect(nameOf({ ...ada, name: 'a\n\0\u202e' })).toMatch(/^a\ufffd{3} /);
    expect(nameOf(withUserInfo({ ...ada, email }, verified('ada@k.example')))).toBe(
      'ada@k.example',
    );
    expect(nameOf(withUserInfo({ ...ada, email }, { email_verified: true }))).not.toBe(email);
    expect(personIdOf({ ...ada, iss: 'https://other.example' })).not.toBe(personIdOf(ada));
  });
});
