import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';

import { tlsVariables, type TlsFileSettings } from '#lib/config/kafka-sign-in.js';
import { SettingInvalid } from '#lib/config/start-refused.js';
import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';

type Part = 'ca' | 'cert' | 'key';
type Texts = Partial<Record<Part, string>>;

/** A usable state of the files. */
export interface TlsMaterial {
  readonly context: SecureContext;
  /** Of the client certificate, if there is one. */
  readonly expiresAt?: Date;
}

/** Runs a step, and blames its failure on a variable. */
function checked<T>(variable: string, expectation: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw new SettingInvalid(variable, `${expectation} (${messageOf(error)})`);
  }
}

/** Node would ignore authorities that are not in PEM, and then trust nobody. */
const certificateIn = (part: Part, text: string): X509Certificate =>
  checked(tlsVariables[part], 'must have certificates in PEM', () => new X509Certificate(text));

function keyIn(key: string, passphrase: string | undefined): KeyObject {
  // An empty passphrase keeps OpenSSL from asking at the terminal.
  const parse = () => createPrivateKey({ key, passphrase: passphrase ?? '' });
  return key.includes('ENCRYPTED')
    ? checked(tlsVariables.keyPassword, `must be the password of ${tlsVariables.key}`, parse)
    : checked(tlsVariables.key, 'must have a private key in PEM', parse);
}

function expiryOf(cert: string, key: KeyObject): Date {
  const certificate = certificateIn('cert', cert);
  if (certificate.checkPrivateKey(key)) return new Date(certificate.validTo);
  const expectation = `must be the key of the first certificate in ${tlsVariables.cert}`;
  throw new SettingInvalid(tlsVariables.key, expectation);
}

function materialOf({ ca, cert, key = '' }: Texts, passphrase?: string): TlsMaterial {
  if (ca !== undefined) certificateIn('ca', ca);
  if (cert === undefined) return { context: createSecureContext({ ca }) };
  const expiresAt = expiryOf(cert, keyIn(key, passphrase));
  const create = () => createSecureContext({ ca, cert, key, passphrase });
  return { context: checked(tlsVariables.cert, 'is not usable', create), expiresAt };
}

/**
 * The authorities and the client certificate for Kafka. Each new connection gets what the files
 * hold now. While they are unusable, as between the writes of a renewal, it gets their last usable
 * state.
 */
export class TlsFiles {
  /** Why the last reading failed; undefined: it did not. */
  problem: string | undefined;
  private latest: { readonly source: string; readonly material: TlsMaterial } | undefined;

  /** @throws SettingInvalid if a file is unusable */
  constructor(readonly settings: TlsFileSettings) {
    this.current();
  }

  /** Reads synchronously, because kafkajs wants its socket at once. The files are small. */
  current(): TlsMaterial {
    try {
      const texts = { ca: this.read('ca'), cert: this.read('cert'), key: this.read('key') };
      const source = JSON.stringify(texts);
      if (source !== this.latest?.source)
        this.latest = { source, material: materialOf(texts, this.settings.keyPassword) };
      const { expiresAt } = this.latest.material;
      const expired = expiresAt !== undefined && expiresAt.getTime() < Date.now();
      this.problem = expired
        ? `The certificate in ${tlsVariables.cert} expired at ${expiresAt.toISOString()}. Renew it.`
        : undefined;
    } catch (error) {
      if (this.latest === undefined) throw error;
      this.problem = `${messageOf(error)} Millrace uses the former files meanwhile.`;
    }
    return this.latest.material;
  }

  private read(part: Part): string | undefined {
    const path = this.settings[part];
    if (path === undefined) return undefined;
    try {
      return readFileSync(path, 'utf8');
    } catch (error) {
      // Node's message quotes the path, and somebody may have set the key itself as the path.
      throw new SettingInvalid(tlsVariables[part], `must be a readable file (${errorCode(error)})`);
    }
  }
}
