/**
 * Two more listeners for an Apache Kafka, which both want a client certificate: SSL, and SASL_SSL
 * with OAUTHBEARER and SCRAM, where a session lasts a few seconds. Needs OpenSSL 3.
 */
import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const SESSION_MS = 6_000;
const SECURITY = 'org.apache.kafka.common.security';

/** Writes NAME.crt and NAME.key for `ca`, for `broker` and `client` below it, and for `stranger`. */
async function makeCertificates(cwd) {
  const make = (name, more = '') => {
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout ${name}.key`;
    const args = `req -x509 ${key} -subj /CN=${name} -out ${name}.crt ${more}`;
    return promisify(execFile)('openssl', args.trim().split(' '), { cwd });
  };
  const issued = '-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE';
  await make('ca');
  await make('stranger');
  await make('client', issued);
  await make('broker', `${issued} -addext subjectAltName=IP:127.0.0.1`);
  const parts = ['broker.key', 'broker.crt'].map((name) => readFile(join(cwd, name)));
  await writeFile(join(cwd, 'broker.pem'), await Promise.all(parts));
}

/** The broker reads the issuer's public key from a file, so it can start before the issuer. */
async function makeIssuerKey(folder) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const keys = [{ ...publicKey.export({ format: 'jwk' }), kid: 'one' }];
  await writeFile(join(folder, 'issuer.key'), privateKey.export({ format: 'pem', type: 'pkcs8' }));
  await writeFile(join(folder, 'jwks.json'), JSON.stringify({ keys }));
  return pathToFileURL(join(folder, 'jwks.json')).href;
}

/** Writes the keys below a broker's directory, and returns what the broker and its clients need. */
export async function prepareSignIn(directory, ports) {
  const folder = join(directory, 'sign-in');
  await mkdir(folder);
  const [jwks] = await Promise.all([makeIssuerKey(folder), makeCertificates(folder)]);
  const [ssl, saslSsl] = ports.map((port) => `127.0.0.1:${port}`);
  const ofSasl = [
    'ssl.client.auth=required',
    'sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-512',
    `oauthbearer.connections.max.reauth.ms=${SESSION_MS}`,
    `oauthbearer.sasl.jaas.config=${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
    `oauthbearer.sasl.server.callback.handler.class=${SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler`,
    `scram-sha-512.connections.max.reauth.ms=${SESSION_MS}`,
    `scram-sha-512.sasl.jaas.config=${SECURITY}.scram.ScramLoginModule required;`,
  ];
  return {
    listeners: [
      { name: 'SSL', address: ssl },
      { name: 'SASL_SSL', address: saslSsl },
    ],
    properties: [
      'ssl.client.auth=required',
      'ssl.keystore.type=PEM',
      `ssl.keystore.location=${join(folder, 'broker.pem')}`,
      'ssl.truststore.type=PEM',
      `ssl.truststore.location=${join(folder, 'ca.crt')}`,
      `sasl.oauthbearer.jwks.endpoint.url=${jwks}`,
      'sasl.oauthbearer.expected.audience=kafka',
      'sasl.oauthbearer.expected.issuer=test',
      'sasl.oauthbearer.clock.skew.seconds=0',
      ...ofSasl.map((line) => `listener.name.sasl_ssl.${line}`),
    ],
    jvm: [`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${jwks}`],
    access: { ssl, saslSsl, folder, sessionMs: SESSION_MS },
  };
}
