import { registryConfig } from './registry.config.js';

const read = (URL: string | undefined, more: Record<string, string> = {}) =>
  registryConfig(
    Object.fromEntries(
      Object.entries({ URL, ...more }).map(([name, value]) => [`SCHEMA_REGISTRY_${name}`, value]),
    ),
  ).connection;

const basic = (text: string): string => `Basic ${Buffer.from(text).toString('base64')}`;

describe('the settings of the schema registry', () => {
  it('are absent without a URL', () => {
    expect(read('', { TOKEN: '' })).toBeUndefined();
  });

  it('keep the path, and take the credentials out of the URL', () => {
    expect(read('https://me%40shop:a%2Fb:c@registry:8443/apis/ccompat/v7/')).toEqual({
      url: 'https://registry:8443/apis/ccompat/v7',
      authorization: basic('me@shop:a/b:c'),
    });
  });

  it.each([
    [{ USERNAME: 'me@shop', PASSWORD: 'a/%:ü' }, basic('me@shop:a/%:ü')],
    [{ TOKEN: 'a.b-c' }, 'Bearer a.b-c'],
    [{}, undefined],
  ])('sign in with %j', (more, authorization) => {
    expect(read('http://registry', more)).toEqual({ url: 'http://registry', authorization });
  });

  it.each([
    ['registry:8081', {}, 'must be a URL'],
    ['https://key:s3cret/x@registry', {}, 'must be a URL'],
    ['https://key:12/s3cret@registry', {}, 'must be a URL'],
    ['https://key:12#s3cret@registry', {}, 'must be a URL'],
    ['https://key:s3cret%@registry', {}, 'percent-encoded'],
    ['http://a:8081, http://b:8081', {}, 'one URL'],
    ['https://key:s3cret@registry', { TOKEN: 's3cret' }, 'only one of'],
    ['https://registry', { PASSWORD: 's3cret' }, 'set together'],
    ['https://registry', { TOKEN: 'Bearer s3cret' }, 'token alone'],
    ['https://registry', { CA_FILE: import.meta.filename }, 'certificate in PEM'],
    ['http://registry', { CA_FILE: 'ca.pem' }, 'needs https'],
    [undefined, { TOKEN: 's3cret' }, 'needs SCHEMA_REGISTRY_URL'],
  ])('refuse %s with %j, and show no secret', (url, more, fault) => {
    expect(() => read(url, more)).toThrow(fault);
    expect(() => read(url, more)).not.toThrow('s3cret');
  });
});
