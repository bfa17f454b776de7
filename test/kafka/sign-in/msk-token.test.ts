import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { jest } from '@jest/globals';

import { signMskToken } from '#kafka/client/network/bearer-tokens.js';
import { credentialsOf } from '#kafka/client/network/connection-options.js';
import { MachineCredentials, type AwsCredentials } from '#lib/aws/machine-credentials.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { npmPackages } from '../cached-tools.mjs';

const KEYS = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'wJalr/K7MDENG+bPxRfiCYEXAMPLEKEY' };
const SCRIPT = `
  const { region, ...credentials } = JSON.parse(process.argv[1]);
  require('aws-msk-iam-sasl-signer-js')
    .generateAuthTokenFromCredentialsProvider({ region, awsCredentialsProvider: async () => credentials })
    .then(({ token }) => process.stdout.write(token));`;

/** The URL in a token, without the name of the library. */
function partsOf(token: string): Record<string, string> {
  const { origin, pathname, searchParams } = new URL(Buffer.from(token, 'base64url').toString());
  searchParams.delete('User-Agent');
  return { origin, pathname, ...Object.fromEntries(searchParams) };
}

describe('a token for Amazon MSK', () => {
  afterEach(() => jest.restoreAllMocks());

  it.each<[string, AwsCredentials]>([
    ['eu-central-1', KEYS],
    ['us-gov-west-1', { ...KEYS, sessionToken: 'IQoJb3JpZ2lu//wEa+CXVz==' }],
  ])("is what AWS's own signer makes: %s", async (region, credentials) => {
    const cwd = await npmPackages('aws-msk-iam-sasl-signer-js@1.0.3');
    const args = ['-e', SCRIPT, JSON.stringify({ region, ...credentials })];
    const theirs = partsOf((await promisify(execFile)(process.execPath, args, { cwd })).stdout);
    const time = theirs['X-Amz-Date']!.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:');
    const { value } = await signMskToken(region, credentials, new Date(time));
    expect(value).toMatch(/^[\w-]+$/);
    expect(partsOf(value)).toEqual(theirs);
  });

  it('ends with its credentials, in whole seconds', async () => {
    const sign = (ms: number) =>
      signMskToken('eu-central-1', { ...KEYS, expiration: new Date(ms) }, new Date(0));
    const { value, lifetimeMs } = await sign(60_500);
    expect([partsOf(value)['X-Amz-Expires'], lifetimeMs]).toEqual(['60', 60_000]);
    await expect(sign(0)).rejects.toThrow('have expired');
  });

  it("has the machine's credentials and the brokers' region", async () => {
    jest.spyOn(MachineCredentials.prototype, 'get').mockResolvedValue(KEYS);
    const { sasl } = credentialsOf(
      kafkaConfig({
        KAFKA_BROKERS: 'b-1.shop.a1b2c3.c2.kafka.eu-west-1.amazonaws.com:9098',
        KAFKA_SSL: 'true',
        KAFKA_SASL_MECHANISM: 'aws-msk-iam',
      }),
    );
    expect(sasl?.mechanism).toBe('OAUTHBEARER');
    expect(partsOf((await sasl!.token())!.value)['X-Amz-Credential']).toMatch(
      /^AKIDEXAMPLE\/\d{8}\/eu-west-1\/kafka-cluster\/aws4_request$/,
    );
  });
});
