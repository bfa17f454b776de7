import { signInConfig } from './sign-in.config.js';

const rule = { claim: 'groups', value: 'staff', role: 'viewer' };
const env = {
  MILLRACE_OIDC_ISSUER: 'https://id.example/app/',
  MILLRACE_OIDC_CLIENT_ID: 'millrace',
  MILLRACE_OIDC_CLIENT_SECRET: 'secret',
  MILLRACE_OIDC_ROLES: JSON.stringify([rule]),
  MILLRACE_CONSOLE_URL: 'https://millrace.example/console/',
};
const withRule = (change: object) => JSON.stringify([rule, { ...rule, ...change }]);

describe('the settings of sign-in', () => {
  it("keep the issuer's last slash, and always ask for openid", () => {
    expect(signInConfig({ ...env, MILLRACE_OIDC_SCOPES: 'email, teams' }).oidc).toMatchObject({
      issuer: 'https://id.example/app/',
      redirectUri: 'https://millrace.example/console/sign-in',
      scopes: 'openid email teams',
      rules: [{ ...rule, topics: null }],
    });
  });

  it.each(Object.keys(env))('are refused without %s', (name) => {
    expect(() => signInConfig({ ...env, [name]: '' })).toThrow(`${name} must be set together`);
  });

  it.each([
    ['OIDC_ISSUER', 'http://localhost.example', 'loopback'],
    ['OIDC_ISSUER', 'http://localhost:1@id.example', 'loopback'],
    ['OIDC_ISSUER', 'https://id.example/.well-known/openid-configuration', 'itself'],
    ['CONSOLE_URL', 'https://example.com/millrace', 'an address'],
    ['OIDC_ROLES', 'staff=viewer', 'JSON'],
    ['OIDC_ROLES', '[]', 'a list'],
    ['OIDC_ROLES', withRule({ topic: ['a'] }), '"topic" in rule 2'],
    ['OIDC_ROLES', withRule({ topics: ['a*'] }), 'whole names'],
    ['OIDC_ROLES', withRule({ role: 'owner' }), '"role"'],
    ['OIDC_ROLES', withRule({ value: '' }), '"value"'],
  ])('refuse the %s %s', (name, value, reason) => {
    expect(() => signInConfig({ ...env, [`MILLRACE_${name}`]: value })).toThrow(reason);
  });
});
