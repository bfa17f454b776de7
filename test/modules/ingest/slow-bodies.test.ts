import { jest } from '@jest/globals';

import { MAX_BODY_BYTES } from '#kits/publishing/event-routes.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { Quotas } from '#lib/quota/quotas.js';
import { eventually } from '../../support/eventually.js';
import { RawConnection } from '../http/support/raw-connection.js';
import { IngestApp } from './ingest-app.js';

const large = JSON.stringify('x'.repeat(100_000));

describe('many slow bodies', () => {
  let app: IngestApp;

  beforeAll(async () => {
    app = await IngestApp.start();
  });

  afterAll(() => app.stop());

  const limit = (resource: 'body_bytes' | 'publish_bytes', bytes: number) =>
    Object.assign(app.app.get(Quotas).of(resource), { capacity: bytes });

  it("use up their key's share of the memory, but not that of others", async () => {
    const quota = limit('body_bytes', 4 * MAX_BODY_BYTES);
    const { name } = await app.createTopic();
    const slow: RawConnection[] = [];
    for (let requests = 0; requests < 4; requests += 1) {
      const connection = await RawConnection.open(app.port);
      connection.send(
        `POST /v1/topics/${name}/events HTTP/1.1\r\nHost: here\r\nAuthorization: Bearer ${app.bed.adminKey}\r\n` +
          `Content-Type: application/json\r\nContent-Length: ${MAX_BODY_BYTES}\r\n\r\n"begun`,
      );
      slow.push(connection);
    }
    const holds = (bytes: number) =>
      eventually(
        () => quota.used,
        (used) => used === bytes,
      );
    await holds(3 * MAX_BODY_BYTES);
    const rejected = await app.publish(name, large);
    expect(rejected.body).toMatchObject({ code: 'REQUEST.TOO_MANY_BODIES', status: 429 });
    expect(rejected.headers.get('retry-after')).toBe('1');
    expect((await app.publish(name, '"small"')).status).toBe(202);
    const chunked = await app.publishInChunks(name, large);
    expect(chunked.body).toMatchObject({ code: 'REQUEST.TOO_MANY_BODIES', status: 429 });
    expect((await app.publish(name, large, { key: app.createKey({}).key })).status).toBe(202);
    expect(await app.app.get(MetricsRegistry).metrics()).toMatch(
      /^millrace_quota_refusals_total\{resource="body_bytes"\} [1-9]/m,
    );
    for (const connection of slow) connection.abort();
    await holds(0);
    expect((await app.publishInChunks(name, large)).status).toBe(202);
    await app.log.admin.deleteTopic(name);
  });

  it('give their memory back if the client leaves while an earlier response waits', async () => {
    const quota = limit('body_bytes', 4 * MAX_BODY_BYTES);
    const { name } = await app.createTopic();
    const head = (bytes: number) =>
      `POST /v1/topics/${name}/events HTTP/1.1\r\nHost: here\r\nAuthorization: Bearer ${app.bed.adminKey}\r\n` +
      `Content-Type: application/json\r\nContent-Length: ${bytes}\r\n\r\n`;
    const publish = jest.spyOn(app.log.publisher, 'publish');
    let answer = (): void => undefined;
    publish.mockReturnValueOnce(new Promise((resolve) => (answer = () => resolve([]))));
    const connection = await RawConnection.open(app.port);
    connection.send(`${head(1)}1${head(MAX_BODY_BYTES)}`);
    await eventually(
      () => quota.used,
      (used) => used === MAX_BODY_BYTES && publish.mock.calls.length === 1,
    );
    connection.reset();
    const left = await eventually(
      () => quota.used,
      (used) => used < MAX_BODY_BYTES,
    );
    expect(left).toBe(0);
    answer();
    publish.mockRestore();
    await app.log.admin.deleteTopic(name);
  });

  it("leave a part of Kafka's buffer to other tenants", async () => {
    const quota = limit('publish_bytes', 1_000_000);
    const { name } = await app.createTopic();
    const publishAs = (tenant: string) => app.publish(name, large, app.createKey({ tenant }));
    const release = quota.take(['tenant blue', 'key stuck'], 700_000)!;
    expect((await publishAs('blue')).body).toMatchObject({ code: 'LOG.OVERLOADED' });
    expect((await publishAs('red')).status).toBe(202);
    release();
    expect([(await publishAs('blue')).status, quota.used]).toEqual([202, 0]);
    await app.log.admin.deleteTopic(name);
  });
});
