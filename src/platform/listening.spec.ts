import { StartRefused } from '#lib/config/start-refused.js';
import { listenFailure } from './listening.js';

const failureFor = (code: string): unknown =>
  listenFailure(Object.assign(new Error(code), { code }), { host: 'here', port: 80 });

describe('a failure to listen', () => {
  it.each([
    ['EADDRINUSE', 'Port 80 of here is taken by another program. Set MILLRACE_HTTP_PORT'],
    ['EACCES', 'Port 80 of here is only for privileged users. Set MILLRACE_HTTP_PORT'],
    ['EAI_AGAIN', 'MILLRACE_HTTP_HOST here is not an address'],
  ])('with %s names the setting to change', (code, sentence) => {
    expect(failureFor(code)).toBeInstanceOf(StartRefused);
    expect(String(failureFor(code))).toContain(sentence);
  });

  it('stays as it is if no setting is to blame', () => {
    expect(failureFor('EMFILE')).not.toBeInstanceOf(StartRefused);
  });
});
