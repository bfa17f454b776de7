import type { AuthenticationProviderArgs, Mechanism, SASLOptions } from 'kafkajs';

import type { Sasl } from '#kafka/client/network/sasl.js';

/** kafkajs leaves the length before SASL's bytes to the mechanism. */
const LENGTH_BYTES = 4;

function withLength(bytes: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

async function sendToken(
  sasl: Sasl,
  { host, port, saslAuthenticate }: AuthenticationProviderArgs,
): Promise<void> {
  const token = await sasl.token();
  if (token === undefined) return;
  const response = {
    decode: (raw: Buffer) => raw.subarray(LENGTH_BYTES),
    parse: (challenge: Buffer) => challenge,
  };
  try {
    await sasl.present(token, async (bytes) => {
      const request = { encode: () => withLength(bytes) };
      return (await saslAuthenticate({ request, response })) as Buffer;
    });
  } catch (error) {
    const { name, message } = error as Error;
    const isRefusal = name === 'Error' || name === 'KafkaJSProtocolError';
    throw isRefusal ? sasl.refused(`${host}:${port}`, message, token) : error;
  }
}

/** The option `sasl` of kafkajs. Its own OAUTHBEARER takes a refused token for accepted. */
export const kafkajsSasl = (sasl: Sasl): SASLOptions | Mechanism =>
  'password' in sasl.settings
    ? // A copy, because kafkajs stores a function with the password in this object.
      ({ ...sasl.settings } as SASLOptions)
    : {
        mechanism: sasl.mechanism,
        authenticationProvider: (broker) => ({ authenticate: () => sendToken(sasl, broker) }),
      };
