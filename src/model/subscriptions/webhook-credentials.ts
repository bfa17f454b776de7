/** How a webhook proves its identity to the receiver, apart from the signature. */
import * as s from '#lib/json/schema.js';
import { decryptUrl, storedUrlSchema } from './stored-url.js';

const KEPT = 'Stored encrypted and never shown again. The value `[hidden]` keeps the stored one.';

const openOAuth2Fields = {
  tokenUrl: s.string({ format: 'uri', description: 'The token endpoint.' }),
  clientId: s.string(),
  authentication: s.defaulted(
    s.choice(
      ['basic', 'body'],
      'Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.',
    ),
    'basic',
  ),
  scope: s.nullable(s.string(), 'Scopes, separated by spaces.'),
  parameters: s.record(s.string(), 'Further parameters of the token request, such as `audience`.'),
  useClientCertificate: s.defaulted(
    s.boolean('Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705).'),
    false,
  ),
};

/** The client credentials grant of OAuth 2.0 (RFC 6749, section 4.4). */
export const oauth2Schema = s.named('WebhookOAuth2View', {
  ...openOAuth2Fields,
  clientSecret: s.string(KEPT),
});
export type OAuth2Client = s.Infer<typeof oauth2Schema>;

const openCertificateFields = {
  certificate: s.string('PEM: the certificate, followed by its intermediate certificates.'),
  ca: s.nullable(
    s.string(),
    "PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones.",
  ),
  subject: s.string('Read from the certificate. A request may repeat it, without effect.'),
  expiresAt: s.time('Read from the certificate. A request may repeat it, without effect.'),
};

/** A certificate for mutual TLS. */
export const clientCertificateSchema = s.named('WebhookClientCertificateView', {
  ...openCertificateFields,
  key: s.string(`PEM: the private key, without a passphrase. ${KEPT}`),
});
export type ClientCertificate = s.Infer<typeof clientCertificateSchema>;

/** The stored form, encrypted like the signing secrets. Missing: the webhook has none. */
export const storedCredentialFields = {
  oauth2: s.optional(
    s.object({ ...openOAuth2Fields, tokenUrl: storedUrlSchema, encryptedSecret: s.string() }),
  ),
  clientCertificate: s.optional(s.object({ ...openCertificateFields, encryptedKey: s.string() })),
};
export type StoredCredentials = s.ObjectOf<typeof storedCredentialFields>;

/** The readable form. */
export const credentialFields = {
  oauth2: s.nullable(oauth2Schema, 'Gets a bearer token for the requests. Null: none.'),
  clientCertificate: s.nullable(clientCertificateSchema, 'For mutual TLS. Null: none.'),
};
export type WebhookCredentials = s.ObjectOf<typeof credentialFields>;

/** Converts the stored form to the readable one. */
export function decryptCredentials(
  { oauth2, clientCertificate }: StoredCredentials,
  decrypt: (encrypted: string) => string,
): WebhookCredentials {
  const client = oauth2 && {
    ...oauth2,
    tokenUrl: decryptUrl(oauth2.tokenUrl, decrypt),
    clientSecret: decrypt(oauth2.encryptedSecret),
  };
  const certificate = clientCertificate && {
    ...clientCertificate,
    key: decrypt(clientCertificate.encryptedKey),
  };
  return {
    oauth2: client ? s.pick(oauth2Schema, client) : null,
    clientCertificate: certificate ? s.pick(clientCertificateSchema, certificate) : null,
  };
}
