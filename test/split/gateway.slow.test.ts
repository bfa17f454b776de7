import { withSession } from '#lib/database/session.js';
import { problemOf } from '#lib/http/problem.js';
import { moduleNames } from '#model/module-names.js';
import { modulesWithSchema } from '#platform/database/pool-sizes.js';
import { ModuleAway } from '#platform/gateway/forward.js';
import { startGateway, type Gateway } from '#platform/gateway/gateway.js';
import { routerFor, routesOfProcess } from '#platform/gateway/upstreams.js';
import { describeSessions } from '../e2e/support/sessions.js';
import { MillraceClient } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { postToQueue, sqsClient, type SqsCredentials } from '../support/sqs.js';
import { SseConnection } from '../support/sse.js';
import { hasNginx, moduleInConfig, startNginx } from './support/nginx.js';

const kinds = [
  { name: 'the gateway of start:split', start: startGateway },
  ...(hasNginx ? [{ name: 'nginx', start: startNginx }] : []),
];

describe('A process per module', () => {
  let installation: StartedInstallation;
  const gateways = new Map<string, Gateway>();
  const behind = (name: string) =>
    new MillraceClient({ ...installation, url: (_, path) => gateways.get(name)!.url + path });

  beforeAll(async () => {
    installation = await startInstallation('split', { eachAlone: true });
    for (const { name, start } of kinds) gateways.set(name, await start(installation.upstreams));
  });
  afterAll(async () => {
    for (const gateway of gateways.values()) await gateway.stop();
    await installation.stop();
  });

  it("has its tables in a database of its own, which no other module's role can connect to", async () => {
    const schemasAt = (url: URL) =>
      withSession(url.href, (session) =>
        session.query<unknown[]>('SELECT DISTINCT schemaname AS name FROM pg_stat_user_tables'),
      );
    for (const module of moduleNames) {
      const url = new URL(installation.databaseUrlOf(module));
      expect(await schemasAt(url)).toEqual(
        modulesWithSchema.includes(module) ? [{ name: module }] : [],
      );
      for (const other of moduleNames.filter((name) => name !== module)) {
        url.pathname = new URL(installation.databaseUrlOf(other)).pathname;
        await expect(schemasAt(url)).rejects.toThrow('permission denied for database');
      }
    }
  });

  it('has all its routes in deploy/helm/millrace/gateway.conf, whatever a topic or subscription is named', async () => {
    const route = await routerFor(installation.upstreams);
    const routes = (await Promise.all(installation.upstreams.map(routesOfProcess))).flat();
    expect(routes).toContainEqual({ method: 'POST', path: '/v1/topics/:topic/events' });
    const misrouted = ['a.b', 'events', 'attempts', 'fate', 'console', 'a%2Fevents']
      .flatMap((name) =>
        routes.map(
          ({ method, path }) =>
            [
              method,
              `${path.replace(/:account[^/]+/, '0').replaceAll(/:\w+|\*/g, name)}?q=/events`,
            ] as const,
        ),
      )
      .filter(
        ([method, url]) =>
          !route(method, url).some(({ module }) => module === moduleInConfig(`${method} ${url}`)),
      );
    expect(misrouted).toEqual([]);
    expect(route('POST', '/in/stripe/')).toMatchObject([{ module: 'sources' }]);
  });

  describe.each(kinds)('behind $name', ({ name }) => {
    describeSessions(() => behind(name));

    it('streams events at once, and frees the partitions of a reader that hangs up', async () => {
      const millrace = behind(name);
      const topic = await millrace.createTopic({ partitions: 1 });
      const stream = await millrace.createStream(topic);
      const reader = await SseConnection.open(millrace, stream);
      const { messageId } = await millrace.publish(topic, 'live');
      expect((await reader.events(1))[0]!.data).toContain(messageId);
      reader.close();
      const next = await SseConnection.open(millrace, stream);
      expect((await next.events(1))[0]!.data).toContain(messageId);
      next.close();
    });

    it("passes an SQS client's signed request unchanged", async () => {
      const { url } = gateways.get(name)!;
      const json = { scopes: ['manage', 'publish'], sqs: true };
      const key = await behind(name).must<SqsCredentials>('POST', '/v1/keys', { json });
      const sqs = sqsClient(url, key);
      const { QueueUrl } = await sqs
        .createQueue({ QueueName: 'jobs' })
        .finally(() => sqs.destroy());
      expect(QueueUrl).toBe(`${url}/000000000000/jobs`);
      expect(await postToQueue(QueueUrl!, key)).toBe(200);
    });

    it.each([
      ['GET', '/', 200],
      ['GET', '/console/topics/a.b', 200],
      ['GET', '/v1/portal/attempts', 401],
      ['GET', '/v1/transport/queues/dead-letters', 200],
      ['GET', '/v1/nothing', 404],
      ['DELETE', '/v1/topics', 405],
    ])('responds to %s %s with %i', async (method, path, status) => {
      const headers = { authorization: `Bearer ${installation.adminKey}` };
      expect((await fetch(gateways.get(name)!.url + path, { method, headers })).status).toBe(
        status,
      );
    });
  });

  describe('without the process of access', () => {
    beforeAll(() => installation.stopModule('access'));

    it.each(kinds)('$name names the module, and serves the others', async ({ name }) => {
      const millrace = behind(name);
      const { status, headers, body } = await millrace.call('POST', '/v1/keys', {
        json: { scopes: ['admin'] },
      });
      expect({ status, body, headers: Object.fromEntries(headers) }).toMatchObject({
        ...problemOf(new ModuleAway('access')),
      });
      await millrace.must('GET', '/v1/topics');
      // A gateway may not have noticed yet that an idle connection is closed.
      await eventually(
        () => millrace.call('POST', '/v1/session', { json: {} }),
        (answer) => answer.status === 201,
      );
    });
  });
});
