import { jest } from '@jest/globals';

import { Millrace } from './millrace.js';
import { outbox } from './outbox.js';
import { statementsFor } from './outbox/sql.js';

describe('the outbox', () => {
  it('holds an event that names its tenant behind one of its key that does not', async () => {
    const rows: object[] = [];
    const query = (sql: string, [topic, key, event]: unknown[] = []): Promise<unknown> => {
      if (sql === statementsFor().add) rows.push({ position: `${rows.length}`, topic, key, event });
      return Promise.resolve(sql === statementsFor().take ? rows : []);
    };
    const sent: unknown[] = [];
    const publish = (_: string, { id }: { id?: string }): Promise<never> => {
      sent.push(id);
      return Promise.reject(new Error('Rejected.'));
    };
    const box = outbox({ query }, { publish } as Pick<Millrace, 'publish'>);
    await box.add({ query }, 'orders', { id: 'first', type: 'a', key: '42' });
    await box.add({ query }, 'orders', { id: 'second', type: 'a', key: '42', tenant: 'acme' });
    const stop = new AbortController();
    await box.relay({ signal: stop.signal, onError: () => stop.abort() });
    expect(sent).toEqual(['first']);
  });

  afterEach(() => jest.useRealTimers());

  it('reports a query without an answer, and goes on', async () => {
    jest.useFakeTimers();
    const stop = new AbortController();
    const errors: unknown[] = [];
    let takes = 0;
    const query = (sql: string): Promise<unknown> =>
      sql === statementsFor().take && ++takes === 1 ? new Promise(() => {}) : Promise.resolve([]);
    const onError = (error: unknown) => errors.push(String(error));
    const running = outbox({ query }, new Millrace()).relay({ signal: stop.signal, onError });
    await jest.advanceTimersByTimeAsync(61_000);
    stop.abort();
    expect(errors).toEqual(['Error: Postgres has not answered the outbox.']);
    expect(takes).toBeGreaterThan(1);
    await running;
  });

  it("gives errors to the client's logger", async () => {
    const [stop, failure] = [new AbortController(), new Error('Away.')];
    const errors: unknown[] = [];
    const logger = { warn: () => {}, error: (error: unknown) => errors.push(error) };
    const query = (): Promise<never> => {
      stop.abort();
      return Promise.reject(failure);
    };
    await outbox({ query }, new Millrace({ logger })).relay({ signal: stop.signal });
    expect(errors).toContain(failure);
  });
});
