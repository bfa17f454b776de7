import { requireServerVersion } from './server-version.js';

describe("the database server's version", () => {
  it.each(['9.6.24', '13.16 (Debian 13.16-1)'])('is refused if it is %s', (version) => {
    expect(() => requireServerVersion(version)).toThrow('needs 14 or newer');
  });

  it.each(['14.0', '19beta1'])('may be %s', (version) => {
    expect(() => requireServerVersion(version)).not.toThrow();
  });
});
