import { moduleNames } from '#model/module-names.js';
import { loadSettings } from './load-settings.js';
import { SettingInvalid } from './start-refused.js';

const load = (env: Record<string, string>) => loadSettings(env, moduleNames);
const settingsOf = (env: Record<string, string>) => load(env).settings;

const listener = { MILLRACE_KAFKA_LISTEN: '[fd00::1]:9094', MILLRACE_KAFKA_USERS_FILE: 'users' };

describe('settings', () => {
  it('default to all modules on 127.0.0.1:8080 with embedded servers', () => {
    const { settings, warnings } = load({});
    expect(settings).toMatchObject({
      http: { host: '127.0.0.1', port: 8080, allowOrigins: [] },
      modules: moduleNames,
      log: { level: 'info' },
      kafka: { ssl: false, prefix: 'millrace.', embeddedPort: 9092 },
      attempts: { enabled: true, retentionSeconds: 604_800, maxBytes: 2_000_000_000 },
      audit: { retentionSeconds: 31_536_000, maxEntries: 250_000 },
      webhooks: {
        allowCidrs: [],
        tenantAllowCidrs: [],
        proxy: undefined,
        disableAfterSeconds: 432_000,
      },
      files: { dir: undefined, allowCidrs: [] },
    });
    expect(settings.storage.dataDir).toBe(`${process.cwd()}/.millrace`);
    expect(settings.database.url).toBeUndefined();
    expect(settings.kafka.brokers).toBeUndefined();
    expect(settings.keys.adminKey).toBeUndefined();
    expect(settings.keys.encryptionKey).toBeUndefined();
    expect(warnings).toEqual([]);
  });

  it('treat an empty value as not set', () => {
    expect(settingsOf({ MILLRACE_HTTP_PORT: '', DATABASE_URL: '  ' })).toEqual(settingsOf({}));
  });

  it('name where the portal is, and who may embed it', () => {
    const origins = ['http://localhost:3000', 'https://*.app.example'];
    const env = {
      MILLRACE_PORTAL_URL: 'https://a.example/',
      MILLRACE_PORTAL_ORIGINS: origins.join(),
    };
    expect(settingsOf(env).portal).toEqual({ url: 'https://a.example', origins });
    for (const url of ['a.example', 'https://a.example/hooks', 'https://me@a.example'])
      expect(() => load({ MILLRACE_PORTAL_URL: url })).toThrow(SettingInvalid);
    for (const origin of ['*', 'https://*', 'https://a.example/', 'https://a.example;sandbox'])
      expect(() => load({ MILLRACE_PORTAL_ORIGINS: origin })).toThrow(SettingInvalid);
  });

  it('allow port 0, which selects a free port', () => {
    const settings = settingsOf({ MILLRACE_HTTP_PORT: '0', MILLRACE_KAFKA_PORT: '0' });
    expect(settings.http.port).toBe(0);
    expect(settings.kafka.embeddedPort).toBe(0);
  });

  it("take a host's PORT unless Millrace has its own, and warn if the address is still loopback", () => {
    expect(load({ PORT: '3000' })).toMatchObject({
      settings: { http: { port: 3000 } },
      warnings: [expect.stringContaining('3000 from PORT, but listens only on 127.0.0.1')],
    });
    expect(load({ PORT: '3000', MILLRACE_HTTP_HOST: '0.0.0.0' }).warnings).toEqual([]);
    expect(load({ PORT: 'of an application', MILLRACE_HTTP_PORT: '0' })).toMatchObject({
      settings: { http: { port: 0 } },
      warnings: [],
    });
    expect(() => load({ PORT: 'eighty' })).toThrow(/^PORT must be a port/);
  });

  it("advertise the address of the broker's second listener, unless they name another", () => {
    expect(settingsOf(listener).kafka.externalListener).toEqual({
      host: 'fd00::1',
      port: 9094,
      advertised: '[fd00::1]:9094',
      usersFile: `${process.cwd()}/users`,
    });
    const named = settingsOf({ ...listener, MILLRACE_KAFKA_ADVERTISE: 'millrace:19094' });
    expect(named.kafka.externalListener?.advertised).toBe('millrace:19094');
  });

  it('sort the selected modules and remove duplicates', () => {
    const settings = settingsOf({ MILLRACE_MODULES: 'streams, access,streams' });
    expect(settings.modules).toEqual(['access', 'streams']);
  });

  it('accept an encryption key in hexadecimal and base64', () => {
    const key = Buffer.from(Array.from({ length: 32 }, (_, index) => index * 7));
    for (const encoding of ['hex', 'base64', 'base64url'] as const) {
      const settings = settingsOf({ MILLRACE_ENCRYPTION_KEY: key.toString(encoding) });
      expect(settings.keys.encryptionKey).toEqual(key);
    }
  });

  it('add the default port to brokers', () => {
    const settings = settingsOf({ KAFKA_BROKERS: 'a, b:9093,[::1]:9094' });
    expect(settings.kafka.brokers).toEqual(['a:9092', 'b:9093', '[::1]:9094']);
  });

  it('accept origins in the form that browsers send', () => {
    const origins = ['https://shop.example', 'http://localhost:5173', 'capacitor://localhost'];
    const settings = settingsOf({ MILLRACE_HTTP_ALLOW_ORIGINS: origins.join(', ') });
    expect(settings.http.allowOrigins).toEqual(origins);
  });

  it.each([
    '*',
    'https://*.shop.example',
    'https://shop.example/',
    'https://shop.example:443',
    'https://Shop.example',
    'https://user@shop.example',
    'shop.example',
    'file://',
    'null',
  ])('reject the origin %s, which is not exact or not in the form that browsers send', (origin) => {
    expect(() => load({ MILLRACE_HTTP_ALLOW_ORIGINS: origin })).toThrow(SettingInvalid);
  });

  it('read credentials of a Kafka cluster', () => {
    const settings = settingsOf({
      KAFKA_BROKERS: 'kafka:9093',
      KAFKA_SSL: 'true',
      KAFKA_SASL_MECHANISM: 'SCRAM-SHA-512',
      KAFKA_SASL_USERNAME: 'millrace',
      KAFKA_SASL_PASSWORD: 'secret',
    });
    expect(settings.kafka).toMatchObject({
      ssl: true,
      sasl: { mechanism: 'scram-sha-512', username: 'millrace', password: 'secret' },
    });
  });

  it.each([
    ['MILLRACE_HTTP_PORT', { MILLRACE_HTTP_PORT: '80a' }],
    ['MILLRACE_HTTP_PORT', { MILLRACE_HTTP_PORT: '65536' }],
    ['MILLRACE_HTTP_PORT', { MILLRACE_HTTP_PORT: '-1' }],
    ['MILLRACE_KAFKA_PORT', { MILLRACE_KAFKA_PORT: '1.5' }],
    ['MILLRACE_KAFKA_LISTEN', { MILLRACE_KAFKA_LISTEN: '10.0.0.1:9094' }],
    ['MILLRACE_KAFKA_LISTEN', { ...listener, MILLRACE_KAFKA_LISTEN: '10.0.0.1' }],
    ['MILLRACE_KAFKA_LISTEN', { ...listener, MILLRACE_KAFKA_LISTEN: '10.0.0.1:9092' }],
    ['MILLRACE_KAFKA_LISTEN', { ...listener, KAFKA_BROKERS: 'kafka' }],
    ['MILLRACE_KAFKA_ADVERTISE', { ...listener, MILLRACE_KAFKA_LISTEN: '0.0.0.0:9094' }],
    ['MILLRACE_KAFKA_ADVERTISE', { ...listener, MILLRACE_KAFKA_ADVERTISE: '[::]:9094' }],
    [
      'MILLRACE_KAFKA_USERS_FILE',
      { MILLRACE_KAFKA_USERS_FILE: 'users', MILLRACE_KAFKA_LOGIN: 'false' },
    ],
    ['MILLRACE_KAFKA_PREFIX', { MILLRACE_KAFKA_PREFIX: 'a b' }],
    ['MILLRACE_MODULES', { MILLRACE_MODULES: 'access,webhoks' }],
    ['MILLRACE_MODULES', { MILLRACE_MODULES: ',' }],
    ['MILLRACE_LOG_LEVEL', { MILLRACE_LOG_LEVEL: 'loud' }],
    ['MILLRACE_ADMIN_KEY', { MILLRACE_ADMIN_KEY: 'secret' }],
    ['MILLRACE_ENCRYPTION_KEY', { MILLRACE_ENCRYPTION_KEY: 'abcd' }],
    ['MILLRACE_ENCRYPTION_KEY', { MILLRACE_ENCRYPTION_KEY: `${'1'.repeat(64)},abcd` }],
    ['MILLRACE_ENCRYPTION_KEY', { MILLRACE_ENCRYPTION_KEY: `${'1'.repeat(64)},${'1'.repeat(64)}` }],
    ['MILLRACE_WEBHOOK_ALLOW_CIDRS', { MILLRACE_WEBHOOK_ALLOW_CIDRS: '10.0.0.0/8,10.0.0.0/33' }],
    ['MILLRACE_WEBHOOK_ALLOW_CIDRS', { MILLRACE_WEBHOOK_ALLOW_CIDRS: '10.0.0.0' }],
    ['MILLRACE_WEBHOOK_PROXY_URL', { MILLRACE_WEBHOOK_PROXY_URL: 'proxy:3128' }],
    ['MILLRACE_WEBHOOK_PROXY_URL', { MILLRACE_WEBHOOK_PROXY_URL: 'socks5://proxy:1080/' }],
    ['MILLRACE_WEBHOOK_PROXY_URL', { MILLRACE_WEBHOOK_PROXY_URL: 'http://me:12#34@proxy' }],
    ['MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS', { MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS: '5' }],
    ['MILLRACE_ATTEMPTS_BYTES', { MILLRACE_ATTEMPTS_BYTES: '2GB' }],
    ['MILLRACE_ATTEMPTS_SECONDS', { MILLRACE_ATTEMPTS_SECONDS: '7' }],
    ['MILLRACE_AUDIT_SECONDS', { MILLRACE_AUDIT_SECONDS: '365' }],
    ['MILLRACE_NOTIFICATIONS_TOPIC', { MILLRACE_NOTIFICATIONS_TOPIC: 'millrace.alerts' }],
    ['MILLRACE_FILES_ALLOW_CIDRS', { MILLRACE_FILES_ALLOW_CIDRS: 'minio' }],
    ['DATABASE_URL', { DATABASE_URL: 'mysql://localhost/x' }],
    ['DATABASE_URL', { DATABASE_URL: 'localhost:5432' }],
    ['KAFKA_BROKERS', { KAFKA_BROKERS: 'kafka:9092:1' }],
    ['KAFKA_BROKERS', { KAFKA_BROKERS: 'kafka:0' }],
    ['KAFKA_SSL', { KAFKA_BROKERS: 'kafka', KAFKA_SSL: 'yes please' }],
    ['KAFKA_SSL', { KAFKA_SSL: 'true' }],
    ['KAFKA_SASL_PASSWORD', { KAFKA_SASL_MECHANISM: 'plain', KAFKA_SASL_USERNAME: 'u' }],
    ['KAFKA_SASL_MECHANISM', { KAFKA_SASL_MECHANISM: 'gssapi' }],
  ])('name an invalid %s in the error: %p', (variable, env: Record<string, string>) => {
    let refused: unknown;
    try {
      load(env);
    } catch (error) {
      refused = error;
    }
    expect(refused).toBeInstanceOf(SettingInvalid);
    expect(refused).toMatchObject({ variable });
    expect(String(refused)).toContain(variable);
    expect(String(refused)).not.toContain('\n');
  });

  it.each([
    'postgres://u:p@one:5432,two:5432/db?target_session_attrs=read-write',
    'postgresql://one,two/db?target_session_attrs=primary',
    'postgres://u:p@[::1]:5432,[::2]:5432/db',
    'postgres:///db?host=one,two',
    'postgres:///db?host=one&host=two',
  ])('refuse several hosts of Postgres, and name the cure: %s', (url) => {
    expect(() => load({ DATABASE_URL: url })).toThrow(/several hosts.*follows the primary/);
  });

  it('accept one host of Postgres, whatever else has a comma', () => {
    const url = 'postgres://u:p,w@one/a,b?target_session_attrs=read-write';
    expect(() => load({ DATABASE_URL: url })).not.toThrow();
  });

  it('never reveal a secret in an error message', () => {
    const secret = 'hunter2-hunter2';
    for (const variable of [
      'MILLRACE_ADMIN_KEY',
      'MILLRACE_ENCRYPTION_KEY',
      'DATABASE_URL',
      'MILLRACE_WEBHOOK_PROXY_URL',
    ]) {
      expect(() => load({ [variable]: secret })).toThrow(
        expect.objectContaining({ message: expect.not.stringContaining(secret) }),
      );
    }
  });

  it('warn about an unknown variable and suggest the correct name', () => {
    const { warnings } = load({
      MILLRACE_HTPP_PORT: '80',
      MILLRACE_SOMETHING_ELSE_ENTIRELY: '1',
      MILLRACE_TEST_KAFKA: 'for tests',
      MILLRACE_URL: 'for the client',
      OTHER: '1',
      SCHEMA_REGISTRY_PORT: 'of Kubernetes',
      SCHEMA_REGISTRY_TOKN: '1',
    });
    expect(warnings).toEqual([
      'MILLRACE_HTPP_PORT is not a setting and has no effect. Did you mean MILLRACE_HTTP_PORT?',
      'MILLRACE_SOMETHING_ELSE_ENTIRELY is not a setting and has no effect.',
      'SCHEMA_REGISTRY_TOKN is not a setting and has no effect. Did you mean SCHEMA_REGISTRY_TOKEN?',
    ]);
  });
});
