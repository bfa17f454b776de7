import { settingsFault } from './check-settings.js';
import type { SourceSettings } from './providers.js';
import type { HmacSettings } from './source-settings.js';

const SECRET = 'a-secret-of-some-length';

const hmac = (more: Partial<HmacSettings>): Partial<SourceSettings> => ({
  provider: 'hmac',
  hmac: { header: 'X-Proof', ...more },
});

const faultOf = (settings: Partial<SourceSettings>): string | undefined =>
  settingsFault({ provider: 'github', secrets: [SECRET], ...settings });

describe('the settings of a source', () => {
  it.each<Partial<SourceSettings>>([
    { secrets: [] },
    { keepHeaders: ['User-Agent', 'Idempotency-Key', 'X-Author', 'X-Monkey'] },
    { keepHeaders: ['X-Event-Key', 'X-Partition-Key', 'X-Keycloak-Realm'] },
    { provider: 'token', idFrom: 'header:Idempotency-Key', typeFrom: 'body:meta.name' },
    { ...hmac({ signedText: '{id}\n{body}' }), idFrom: 'header:X-Delivery' },
  ])('may be %j', (settings) => {
    expect(faultOf(settings)).toBeUndefined();
  });

  it.each<[string, Partial<SourceSettings>]>([
    ['starts with whsec_', { provider: 'stripe' }],
    ['starts with pdl_ntfset_', { provider: 'paddle' }],
    ['not one of its tokens', { provider: 'slack', secrets: [`xoxb-${SECRET}`] }],
    ['whpk_ keys are not supported', { provider: 'standard', secrets: [`whpk_${SECRET}`] }],
    ['at least 16', { provider: 'token', secrets: ['too-short'] }],
    ['as hex', hmac({ secretEncoding: 'hex' })],
    ['secrets[1] has a line break', { secrets: [SECRET, `${SECRET}\n`] }],
    ['8 to 512 characters', { secrets: [''] }],
    ['at most 5 secrets', { secrets: Array.from({ length: 6 }, () => SECRET) }],
    ['set publicUrl', { provider: 'twilio' }],
    ['set publicUrl', hmac({ signedText: '{url}{body}' })],
    ['without user, query', { provider: 'twilio', publicUrl: 'https://a.example/in/a?b=1' }],
    ['without user, query', { provider: 'twilio', publicUrl: `https://a:${SECRET}@a.example/` }],
    ['toleranceSeconds has no effect', { toleranceSeconds: 60 }],
    ['between 1 and', { provider: 'slack', toleranceSeconds: 0 }],
    ['idFrom has no effect', { idFrom: 'body:id' }],
    ['tokenHeader has no effect', { tokenHeader: 'X-Token' }],
    ['hmac has no effect', { hmac: { header: 'X-Proof' } }],
    ['set publicUrl', { provider: 'square' }],
    ['needs verifyToken', { provider: 'meta' }],
    ['must differ from the secrets', { provider: 'meta', verifyToken: SECRET }],
    ['verifyToken has no effect', { verifyToken: 'a-word' }],
    ['verification key', { provider: 'sendgrid' }],
    ['public key', { provider: 'discord' }],
    [
      'may hold a credential',
      { provider: 'trello', publicUrl: 'https://a.example/', keepHeaders: ['X-Trello-Webhook'] },
    ],
    ['needs "hmac"', { provider: 'hmac' }],
    ['must name a header', hmac({ header: 'X Proof' })],
    ['text with {body}', hmac({ signedText: 'nothing' })],
    ['text with {body}', hmac({ signedText: '{timestamp}.{body}' })],
    ['text with {body}', hmac({ signedText: '\ud800{body}' })],
    ['header:NAME or body:PATH', { typeFrom: 'body:a\0' }],
    ['each once', hmac({ signedText: '{body}{body}' })],
    ['needs hmac.timeFrom', hmac({ signedText: '{time}{body}' })],
    ['proves nothing', hmac({ timeFrom: 'header:X-At' })],
    ['leave {time} out', hmac({ signedText: '{time}{body}', timeFrom: 'body:at' })],
    ['needs idFrom', { ...hmac({ signedText: '{id}{body}' }), idFrom: 'body:id' }],
    ['header:NAME or body:PATH', { typeFrom: 'type' }],
    ['the same attribute', { keepHeaders: ['X-Shop', 'shop'] }],
    ['may hold a credential', { typeFrom: 'header:Authorization' }],
    ['may hold a credential', { ...hmac({}), keepHeaders: ['x-proof'] }],
    ...[
      'Cookie',
      'X-Api-Key',
      'apikey',
      'X-Key',
      'X-Webhook-Key',
      'X-Secret-Event-Key',
      'AccessKey',
      'X-Pass',
      'X-Hub-Signature',
      'Shopify-Hmac-Sha256',
    ].map((header): [string, object] => ['may hold a credential', { keepHeaders: [header] }]),
  ])('are refused with "%s": %j', (words, settings) => {
    expect(faultOf(settings)).toContain(words);
    expect(faultOf(settings)).not.toContain(SECRET);
  });
});
