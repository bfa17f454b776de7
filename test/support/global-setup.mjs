/**
 * Starts what the tests of several projects share: one Postgres and one Kafka, unless the
 * environment names others (MILLRACE_TEST_DATABASE_URL, MILLRACE_TEST_KAFKA). Every test makes
 * its own database and its own topic prefix on them.
 */
import { memoryFolder } from './memory-folder.mjs';
import { startTestKafka, startTestPostgres } from './servers.mjs';
import { startVersionProxy } from './version-proxy.mjs';

export default async function globalSetup() {
  const { env } = process;
  const folder = await memoryFolder();
  const [postgres, kafka] = await Promise.all([
    env.MILLRACE_TEST_DATABASE_URL ? undefined : startTestPostgres({ folder }),
    env.MILLRACE_TEST_KAFKA ? undefined : startTestKafka({ folder }),
  ]);
  if (postgres) env.MILLRACE_TEST_DATABASE_URL = postgres.url;
  if (kafka) env.MILLRACE_TEST_KAFKA = kafka.address;
  const proxy =
    env.MILLRACE_TEST_VERSIONS === 'redpanda' && (await startVersionProxy(env.MILLRACE_TEST_KAFKA));
  if (proxy) env.MILLRACE_TEST_KAFKA = proxy.address;
  globalThis.millraceTestServers = [postgres, kafka, proxy].filter(Boolean);
}
