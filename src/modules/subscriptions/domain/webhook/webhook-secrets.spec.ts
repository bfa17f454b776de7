import { createPrivateKey, generateKeyPairSync } from 'node:crypto';

import * as pem from '../../../../../test/support/certificate.js';
import { designWebhook, patchWebhook, type WebhookInput } from './webhook-definition.js';
import { hideSecrets, restoreSecrets } from './webhook-secrets.js';

const now = new Date('2030-01-01T00:00:00Z');
const oauth2 = { tokenUrl: 'https://id.example/token', clientId: 'id', clientSecret: 'hush' };
const clientCertificate = { certificate: pem.certificate, key: pem.privateKey };
const input = { url: 'https://example.com/hook', oauth2, clientCertificate };
const present = restoreSecrets(designWebhook(input), undefined, now);

const patched = (patch: WebhookInput, at = now) =>
  restoreSecrets(designWebhook(patchWebhook(hideSecrets(present), patch)), present, at);
const refusal = (field: string, text = '') =>
  expect.objectContaining({
    code: 'SUBSCRIPTIONS.WEBHOOK_CREDENTIALS_INVALID',
    message: expect.stringMatching(new RegExp(`^webhook.${field} .*${text}`)),
  });

describe("a webhook's credentials", () => {
  it('are shown without their secrets, even if one file has certificate and key', () => {
    const both = `${pem.privateKey}\n${pem.certificate}\n${pem.localCertificate}`;
    const shown = hideSecrets(patched({ clientCertificate: { certificate: both, key: both } }));
    expect(shown.oauth2).toMatchObject({ clientSecret: '[hidden]', authentication: 'basic' });
    expect(shown.clientCertificate).toEqual({
      certificate: `${pem.certificate}\n${pem.localCertificate}\n`,
      key: '[hidden]',
      ca: null,
      subject: 'CN=hooks.test',
      expiresAt: '2120-01-01T00:00:00.000Z',
    });
  });

  it('stay through other changes, also after the certificate has expired', () => {
    const changed = patched({ timeoutSeconds: 3 }, new Date('2121-01-01'));
    expect(changed).toEqual({ ...present, timeoutSeconds: 3 });
    expect(patched({ oauth2: null })).toEqual({ ...present, oauth2: null });
  });

  const url = 'https://example.com/other';
  const tokenUrl = 'https://other.example/token';
  it.each<[string, WebhookInput]>([
    ['oauth2.clientSecret', { url, clientCertificate }],
    ['oauth2.clientSecret', { oauth2: { tokenUrl } }],
    ['oauth2.clientSecret', { oauth2: { scope: 'admin' } }],
    ['oauth2.clientSecret', { oauth2: { parameters: { audience: 'other' } } }],
    ['oauth2.clientSecret', { clientCertificate: { ...clientCertificate, ca: pem.certificate } }],
    ['clientCertificate.key', { url, oauth2 }],
    ['clientCertificate.key', { oauth2: { ...oauth2, tokenUrl, useClientCertificate: true } }],
  ])('go nowhere else unless the caller knows %s (%#)', (field, patch) => {
    expect(() => patched(patch)).toThrow(refusal(field, 'must be given'));
  });

  it.each([{ oauth2: null }, { clientCertificate: null }])('cannot be copied: %j', (without) => {
    const copy = designWebhook({ ...hideSecrets(present), ...without });
    expect(() => restoreSecrets(copy, undefined, now)).toThrow('must be given');
  });

  const format = { type: 'pkcs8', format: 'pem' } as const;
  const locked = { ...format, cipher: 'aes-128-cbc', passphrase: 'hush' };
  const lockedKey = String(createPrivateKey(pem.privateKey).export(locked));
  const shortKey = String(
    generateKeyPairSync('rsa', { modulusLength: 512 }).privateKey.export(format),
  );
  it.each<[string, string, WebhookInput]>([
    ['oauth2', 'authorization', { headers: { Authorization: 'Basic a' } }],
    ['oauth2.tokenUrl', 'password', { oauth2: { tokenUrl: 'https://a:b@id.example' } }],
    ['oauth2.clientId', 'ASCII', { oauth2: { clientId: null } }],
    ['oauth2.clientSecret', 'ASCII', { oauth2: { clientSecret: 'hush\n' } }],
    ['oauth2.parameters', 'grant_type', { oauth2: { parameters: { grant_type: 'password' } } }],
    [
      'oauth2.useClientCertificate',
      'needs',
      { oauth2: { useClientCertificate: true }, clientCertificate: null },
    ],
    ['clientCertificate', 'https', { url: 'http://example.com' }],
    ['clientCertificate.key', 'not belong', { clientCertificate: { key: pem.strangersKey } }],
    ['clientCertificate.key', 'passphrase', { clientCertificate: { key: lockedKey } }],
    ['clientCertificate.key', '2048', { clientCertificate: { key: shortKey } }],
    [
      'clientCertificate.certificate',
      'PEM',
      { clientCertificate: { certificate: pem.privateKey } },
    ],
    [
      'clientCertificate.ca',
      'PEM',
      { clientCertificate: { ca: pem.certificate + pem.certificate.slice(0, 99) } },
    ],
  ])('are refused: %s, %s', (field, text, patch) => {
    expect(() => patched(patch)).toThrow(refusal(field, text));
  });

  it.each([
    ['2121-01-01', 'expired at 2120'],
    ['2019-01-01', 'not valid before 2020'],
  ])('have a certificate that is valid, unlike this one in %s', (date, text) => {
    expect(() => restoreSecrets(designWebhook(input), undefined, new Date(date))).toThrow(
      refusal('clientCertificate.certificate', text),
    );
  });
});
