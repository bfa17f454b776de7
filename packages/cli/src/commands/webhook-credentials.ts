import type { Command } from '../command.js';
import { codeOf, Failure } from '../failure.js';
import type { Host } from '../host.js';
import { readInput } from '../input-file.js';
import { secretIn } from '../secrets.js';
import { httpUrl } from '../values.js';

/** The options with a webhook's credentials. None takes a secret, because other users can see options. */
export const credentialOptions = [
  'tokenUrl',
  'clientId',
  'clientSecretEnv',
  'certFile',
  'keyFile',
  'caFile',
] as const;
export type CredentialOptions = Partial<Record<(typeof credentialOptions)[number], string>>;

/** The fields of a webhook that these options set. */
export interface Credentials {
  readonly oauth2?: object;
  readonly clientCertificate?: object;
}

/** Adds the options to a command. */
export const withCredentialOptions = (command: Command): Command =>
  command
    .option('--token-url <url>', 'webhook: the OAuth 2.0 token endpoint', httpUrl)
    .option('--client-id <id>', 'webhook: the OAuth 2.0 client')
    .option('--client-secret-env <name>', "webhook: the variable with that client's secret")
    .option('--cert-file <file>', 'webhook: a client certificate, in PEM')
    .option('--key-file <file>', "webhook: that certificate's private key; - for standard input")
    .option('--ca-file <file>', "webhook: with --cert-file, the receiver's private authority");

/** The message does not name the file: the caller may have given the key by mistake. */
async function read(host: Host, option: string, file: string | undefined) {
  try {
    return file === undefined ? undefined : await readInput(host, file);
  } catch (error) {
    throw new Failure('usage', `The file of ${option} cannot be read (${codeOf(error)}).`);
  }
}

function merged(settings: object | undefined, given: object): object | undefined {
  const fields = Object.entries(given).filter(([, value]) => value !== undefined);
  return fields.length === 0 ? settings : { ...settings, ...Object.fromEntries(fields) };
}

/**
 * Adds the options to the credentials in `--settings`. Millrace reports missing fields.
 * @throws Failure if a variable is empty or a file cannot be read
 */
export async function credentialsOf(
  { tokenUrl, clientId, clientSecretEnv, certFile, keyFile, caFile }: CredentialOptions,
  settings: Credentials | undefined,
  host: Host,
): Promise<Credentials> {
  if ([certFile, keyFile, caFile].filter((file) => file === '-').length > 1)
    throw new Failure('usage', 'Only one option can read standard input.');
  const clientSecret =
    clientSecretEnv && secretIn(host.env, clientSecretEnv, '--client-secret-env');
  return {
    oauth2: merged(settings?.oauth2, { tokenUrl, clientId, clientSecret }),
    clientCertificate: merged(settings?.clientCertificate, {
      certificate: await read(host, '--cert-file', certFile),
      key: await read(host, '--key-file', keyFile),
      ca: await read(host, '--ca-file', caFile),
    }),
  };
}
