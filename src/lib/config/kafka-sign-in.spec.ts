import { resolve } from 'node:path';

import { kafkaConfig } from './kafka.config.js';

const TLS = { KAFKA_BROKERS: 'kafka:9093', KAFKA_SSL: 'true' };
const OAUTH = {
  ...TLS,
  KAFKA_SASL_MECHANISM: 'OAUTHBEARER',
  KAFKA_OAUTH_TOKEN_URL: 'https://issuer.example/token',
  KAFKA_OAUTH_CLIENT_ID: 'millrace',
  KAFKA_OAUTH_CLIENT_SECRET: 'hush',
};
const MSK = { ...TLS, KAFKA_SASL_MECHANISM: 'aws-msk-iam' };
const PLAINTEXT = { ...OAUTH, KAFKA_SSL: '', KAFKA_OAUTH_TOKEN_URL: 'http://issuer.example' };

describe('the settings for signing in to Kafka', () => {
  it('have absolute paths', () => {
    const { tlsFiles } = kafkaConfig({ ...TLS, KAFKA_SSL_CA_FILE: 'ca.crt' });
    expect(tlsFiles).toEqual({ ca: resolve('ca.crt') });
  });

  it('keep a comma inside the value of an extension', () => {
    const KAFKA_OAUTH_EXTENSIONS = 'identityPoolId=pool-1,pool-2, logicalCluster=lkc-1';
    expect(kafkaConfig({ ...OAUTH, KAFKA_OAUTH_EXTENSIONS }).sasl).toMatchObject({
      extensions: ['identityPoolId=pool-1,pool-2', 'logicalCluster=lkc-1'],
    });
  });

  it.each([
    [{ KAFKA_BROKERS: 'boot-a1.c2.kafka-serverless.us-east-2.amazonaws.com:9098' }, 'us-east-2'],
    [{ KAFKA_AWS_REGION: 'eu-west-1' }, 'eu-west-1'],
  ])("find MSK's region in %j", (env, region) => {
    expect(kafkaConfig({ ...MSK, ...env }).sasl).toMatchObject({ region });
  });

  it.each([
    { KAFKA_OAUTH_ALLOW_PLAINTEXT: 'true' },
    { KAFKA_BROKERS: 'localhost,[::1]', KAFKA_OAUTH_TOKEN_URL: 'http://127.0.0.1:8180' },
  ])('allow a token without TLS with %j', (env) => {
    expect(kafkaConfig({ ...PLAINTEXT, ...env }).sasl?.mechanism).toBe('oauthbearer');
  });

  it.each([
    ['KAFKA_SSL_CA_FILE needs KAFKA_SSL', { KAFKA_BROKERS: 'k', KAFKA_SSL_CA_FILE: 'ca' }],
    ['KAFKA_SSL_KEY_FILE is missing', { ...TLS, KAFKA_SSL_CERT_FILE: 'crt' }],
    ['KAFKA_SSL_CERT_FILE is missing', { ...TLS, KAFKA_SSL_KEY_PASSWORD: 'hush' }],
    ['KAFKA_SSL_KEY_FILE must be the path', { ...TLS, KAFKA_SSL_KEY_FILE: '-----BEGIN hush' }],
    ['KAFKA_SASL_MECHANISM is missing', { ...OAUTH, KAFKA_SASL_MECHANISM: '' }],
    ['KAFKA_SASL_PASSWORD has no effect', { ...OAUTH, KAFKA_SASL_PASSWORD: 'hush' }],
    ['KAFKA_OAUTH_CLIENT_ID is missing', { ...OAUTH, KAFKA_OAUTH_CLIENT_ID: '' }],
    ['KAFKA_OAUTH_TOKEN_URL must be', { ...OAUTH, KAFKA_OAUTH_TOKEN_URL: 'https://a:hush@b' }],
    ['KAFKA_OAUTH_TOKEN_URL would send', PLAINTEXT],
    ['KAFKA_SSL must be true', { ...OAUTH, KAFKA_SSL: '', KAFKA_BROKERS: 'localhost,kafka' }],
    ['KAFKA_SSL must be true', { ...MSK, KAFKA_SSL: '', KAFKA_AWS_REGION: 'eu-west-1' }],
    ['KAFKA_OAUTH_EXTENSIONS must be', { ...OAUTH, KAFKA_OAUTH_EXTENSIONS: 'a=b,extension_c=d' }],
    ['KAFKA_OAUTH_EXTENSIONS must be', { ...OAUTH, KAFKA_OAUTH_EXTENSIONS: 'auth=hush' }],
    ['KAFKA_AWS_REGION must be', MSK],
  ])('are refused without a secret in the message: %s', (start, env) => {
    expect(() => kafkaConfig(env)).toThrow(new RegExp(`^${start}(?!.*hush)`));
  });
});
