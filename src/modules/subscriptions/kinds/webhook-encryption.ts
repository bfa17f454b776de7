import { Injectable } from '@nestjs/common';

import { Cipher, DecryptionFailed } from '#lib/encryption/cipher.js';
import { decryptUrl, hideUrl, originOf } from '#model/subscriptions/stored-url.js';
import {
  decryptCredentials,
  type ClientCertificate,
  type OAuth2Client,
} from '#model/subscriptions/webhook-credentials.js';
import {
  HIDDEN_VALUE,
  withUrls,
  type WebhookSettings,
} from '#model/subscriptions/webhook-settings.js';
import type { SigningSecret } from '../domain/webhook/signing-secrets.js';
import type { WebhookDefinition } from '../domain/webhook/webhook-definition.js';

function definitionOf(
  settings: WebhookSettings,
  decrypt: (text: string) => string,
): WebhookDefinition {
  const { encryptedHeaders, secrets: _, customerUrlSince: _since, ...open } = settings;
  const headers = encryptedHeaders === null ? '{}' : decrypt(encryptedHeaders);
  return {
    ...open,
    url: decryptUrl(settings.url, decrypt),
    headers: JSON.parse(headers) as WebhookDefinition['headers'],
    ...decryptCredentials(settings, decrypt),
  };
}

/**
 * Converts between a webhook's stored settings, whose URLs, secrets and headers are encrypted for
 * the subscription's uid, and readable ones.
 */
@Injectable()
export class WebhookEncryption {
  constructor(private readonly cipher: Cipher) {}

  /** @param secrets newest first */
  encrypt(
    uid: string,
    { headers, oauth2, clientCertificate, ...open }: WebhookDefinition,
    secrets: readonly SigningSecret[],
  ): WebhookSettings {
    const named = Object.keys(headers).length > 0;
    return this.encryptUrls(uid, {
      ...open,
      encryptedHeaders: named ? this.cipher.encrypt(JSON.stringify(headers), uid) : null,
      ...(oauth2 && { oauth2: this.encryptClient(uid, oauth2) }),
      ...(clientCertificate && { clientCertificate: this.encryptKey(uid, clientCertificate) }),
      secrets: secrets.map(({ secret, expiresAt }) => ({
        encrypted: this.cipher.encrypt(secret, uid),
        expiresAt,
      })),
    });
  }

  /** Encrypts the readable URLs. The same URL gives the same text, so that a change of it shows. */
  private encryptUrls(uid: string, settings: WebhookSettings): WebhookSettings {
    return withUrls(settings, (url) =>
      typeof url === 'string'
        ? { origin: originOf(url), encrypted: this.cipher.encryptRepeatably(url, uid) }
        : url,
    );
  }

  /** @throws DecryptionFailed */
  definitionOf(uid: string, settings: WebhookSettings): WebhookDefinition {
    return definitionOf(settings, (text) => this.cipher.decrypt(text, uid));
  }

  /**
   * Leaves out values that an abandoned key has encrypted. Otherwise one such webhook would fail
   * the list in which the operator must find it. Its attempts and changes still report the error.
   */
  readableDefinitionOf(uid: string, settings: WebhookSettings): WebhookDefinition {
    try {
      return this.definitionOf(uid, settings);
    } catch (error) {
      if (!(error instanceof DecryptionFailed)) throw error;
      const readable = { ...withUrls(settings, hideUrl), encryptedHeaders: null };
      return definitionOf(readable, () => HIDDEN_VALUE);
    }
  }

  /** Newest first, including expired ones that are not deleted yet. @throws DecryptionFailed */
  secretsOf(uid: string, settings: WebhookSettings): readonly SigningSecret[] {
    return settings.secrets.map(({ encrypted, expiresAt }) => ({
      secret: this.cipher.decrypt(encrypted, uid),
      expiresAt,
    }));
  }

  private encryptClient(uid: string, { clientSecret, ...open }: OAuth2Client) {
    return { ...open, encryptedSecret: this.cipher.encrypt(clientSecret, uid) };
  }

  private encryptKey(uid: string, { key, ...open }: ClientCertificate) {
    return { ...open, encryptedKey: this.cipher.encrypt(key, uid) };
  }
}
