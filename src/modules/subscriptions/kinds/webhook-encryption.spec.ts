import { Cipher } from '#lib/encryption/cipher.js';
import { certificate, privateKey } from '../../../../test/support/certificate.js';
import { designWebhook } from '../domain/webhook/webhook-definition.js';
import { hideSecrets, hideUrls } from '../domain/webhook/webhook-secrets.js';
import { ReencryptSubscriptions } from '../use-cases/reencrypt-subscriptions.js';
import { WebhookEncryption } from './webhook-encryption.js';

describe("a webhook's stored settings", () => {
  const encryption = new WebhookEncryption(new Cipher(Buffer.alloc(32, 1)));

  it('return the definition that they were made of', () => {
    for (const limit of [null, 1, 16, 256]) {
      const limits = { concurrency: limit, maxPerSecond: limit };
      const definition = designWebhook({ url: 'https://example.com/hook', ...limits });
      expect(encryption.definitionOf('uid', encryption.encrypt('uid', definition, []))).toEqual(
        definition,
      );
    }
  });

  it('keep their credentials through a rotation of the key', () => {
    const definition = designWebhook({
      url: 'https://example.com/hook',
      oauth2: { tokenUrl: 'https://example.com/token', clientId: 'id', clientSecret: 'hush' },
      clientCertificate: { certificate, key: privateKey },
    });
    const settings = encryption.encrypt('uid', definition, []);
    const [newKey, unused] = [Buffer.alloc(32, 2), undefined as never];
    const both = new Cipher(newKey, Buffer.alloc(32, 1));
    const rotation = new ReencryptSubscriptions(both, unused, unused, unused);
    const { value } = rotation.reencrypted({ uid: 'uid', kind: 'webhook', settings });
    const later = new WebhookEncryption(new Cipher(newKey));
    expect(later.definitionOf('uid', value.settings)).toEqual(definition);
    expect(later.readableDefinitionOf('uid', settings)).toEqual(hideUrls(hideSecrets(definition)));
    expect(JSON.stringify(settings)).not.toMatch(/\/hook|\/token/);
  });

  it('stay readable without their path and headers after the key was abandoned', () => {
    const definition = designWebhook({ url: 'https://example.com/hook', headers: { 'x-a': 'b' } });
    const stored = encryption.encrypt('uid', definition, []);
    const later = new WebhookEncryption(new Cipher(Buffer.alloc(32, 2)));
    expect(later.readableDefinitionOf('uid', stored)).toEqual({
      ...definition,
      url: 'https://example.com/[hidden]',
      headers: {},
    });
    expect(() => later.definitionOf('uid', stored)).toThrow('Cannot decrypt');
  });
});
