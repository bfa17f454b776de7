import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';

/** A browser uses a cookie instead of a key, in every process and behind every gateway. */
export function describeSessions(millrace: () => MillraceClient): void {
  describe('a session', () => {
    let topic: string;
    let stream: string;
    beforeAll(async () => {
      topic = await millrace().createTopic({ partitions: 1 });
      stream = await millrace().createStream(topic);
    });

    /** Starts a session, and makes requests like a page that has it. */
    const signIn = async (key?: string, expiresInSeconds?: number) => {
      const started = await millrace().call('POST', '/v1/session', {
        key,
        json: { expiresInSeconds },
      });
      const cookie = started.headers.get('set-cookie')!.split(';')[0]!;
      const call = (method: string, path: string, json?: unknown, from?: string) => {
        const { origin } = new URL(from ?? millrace().installation.url(method, path));
        return millrace().call(method, path, { key: null, json, headers: { cookie, origin } });
      };
      const open = (path: string) => {
        const url = millrace().installation.url('GET', path);
        return fetch(url, { headers: { cookie, referer: url, accept: 'text/event-stream' } });
      };
      return { view: started.body, cookie, call, open };
    };

    it('has the rights of its key, does not contain it, and ends with it', async () => {
      const id = uniqueName('key');
      const key = await millrace().createKey({
        id,
        scopes: ['publish', 'consume'],
        tenant: 'acme',
      });
      const { view, cookie, call, open } = await signIn(key);
      expect(cookie).not.toContain(key.slice(3));
      expect(view).toMatchObject({
        keyId: id,
        tenant: 'acme',
        topics: expect.arrayContaining([topic]),
      });
      expect((await call('GET', '/v1/session')).body).toEqual(view);

      const events = `/v1/topics/${topic}/events`;
      await millrace().publish(topic, 'of the operator');
      for (const size of [1, 20_000])
        expect((await call('POST', events, 'x'.repeat(size))).status).toBe(202);
      const { body, headers } = await call('GET', events);
      expect(body['data']).toMatchObject([{ offset: 1 }, { offset: 2 }]);
      expect(headers.get('cache-control')).toBe('no-store');
      expect((await call('GET', '/v1/subscriptions')).body['code']).toBe('AUTH.SCOPE_MISSING');

      const tail = await open(events);
      expect(tail.headers.get('cache-control')).toContain('no-store');
      await millrace().must('DELETE', `/v1/keys/${id}`);
      expect(await tail.text()).toContain('"revoked"');
      expect((await call('GET', events)).body['code']).toBe('AUTH.SESSION_INVALID');
      await eventually(
        () => call('GET', '/v1/session'),
        ({ status }) => status === 204,
      );
    });

    it('ends its streams when it expires', async () => {
      const follow = async (path: string) => {
        // On a busy machine, a short session may expire before its stream opens.
        let seconds = 0;
        const open = async () => (await signIn(undefined, (seconds += 1))).open(path);
        expect(await (await eventually(open, ({ ok }) => ok)).text()).toContain('"expired"');
      };
      await Promise.all([`/v1/topics/${topic}/events`, `/v1/streams/${stream}/events`].map(follow));
    });

    it('cannot prolong itself, not even as a read token', async () => {
      const { view, call } = await signIn(undefined, 600);
      expect((await call('POST', '/v1/session')).body['code']).toBe('AUTH.KEY_MISSING');
      const token = await call('POST', `/v1/streams/${stream}/tokens`, { expiresInSeconds: 3600 });
      expect(token.body['expiresAt']).toBe(view['expiresAt']);
    });

    it('is useless for a page on another port', async () => {
      const { call } = await signIn();
      const other = 'http://127.0.0.1:1';
      for (const { body } of [
        await call('POST', `/v1/topics/${topic}/events`, 1, other),
        await call('DELETE', `/v1/subscriptions/${stream}`, undefined, other),
        await call('GET', `/v1/streams/${stream}/events`, undefined, other),
      ])
        expect(body['code']).toBe('AUTH.SESSION_ORIGIN_FORBIDDEN');
    });
  });
}
