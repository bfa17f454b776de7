/**
 * `npm run test:kafka`, in three passes. Each prints what it runs on, and ends with
 * `N passed, N failed`:
 * 1. The e2e tests, the conformance suite and the foreign clients, on Apache Kafka and the system's
 *    Postgres.
 * 2. The foreign clients on the embedded broker, with the same expectations. Beside them: generated
 *    clients, and three brokers of which one is stopped.
 * 3. Some e2e tests on an Apache Kafka with unusual defaults, where Millrace has only the documented
 *    permissions. `npm run test:kafka -- unusual` runs all e2e tests there, and nothing else.
 *
 * `npm run test:kafka -- librdkafka` only compiles librdkafka for a later run.
 */
import { spawn } from 'node:child_process';
import { suites } from '../../jest.config.mjs';
import { memoryFolder } from '../support/memory-folder.mjs';
import {
  canCompileJava,
  canRunApacheKafka,
  GUARDED,
  saslUser,
  startApacheKafka,
} from './apache-kafka.mjs';
import { hasGo, hasPython } from './cached-tools.mjs';
import { librdkafka } from './librdkafka.mjs';
import { grantDocumentedPermissions } from './permissions.mjs';
import { findSystemPostgres, startSystemPostgres } from './system-postgres.mjs';

const CLIENTS = 'clients';
/** Without the optimizing compiler, which costs more time than it saves under the tests' light load. */
const JVM = ['-Xms512m', '-Xmx2g', '-XX:TieredStopAtLevel=1'];

/** What Millrace must not depend on. */
const UNUSUAL_DEFAULTS = [
  'auto.create.topics.enable=false',
  'compression.type=zstd',
  'log.message.timestamp.type=LogAppendTime',
  'message.max.bytes=100000',
  'num.partitions=7',
  ...GUARDED,
];
/** The names of e2e tests that together use every kind of topic. */
const WITH_EVERY_TOPIC =
  'publishing|commands over Kafka|streams|webhook that fails|exist in Kafka|the attempt log';

/** What foreign clients need, and the tests that need it. */
const NEEDS = {
  'a JDK': { isThere: canCompileJava, tests: '(java|tools)' },
  'python3 with venv': { isThere: hasPython, tests: '(generated|python)' },
  'a Go compiler': { isThere: hasGo, tests: 'go' },
};
/** Those, and librdkafka. */
const KINDS_OF_CLIENTS = Object.keys(NEEDS).length + 1;

/** Folder of librdkafka's binding; empty, with a word on why, where it cannot be built. */
async function builtLibrdkafka() {
  try {
    return await librdkafka();
  } catch (error) {
    console.log(`librdkafka cannot be built here, its tests are left out: ${error.message}`);
    return '';
  }
}

/** What there is for foreign clients; says which of their tests are left out. */
async function findClients() {
  const binding = await builtLibrdkafka();
  const missing = binding === '' ? ['librdkafka'] : [];
  for (const [name, { isThere, tests }] of Object.entries(NEEDS)) {
    if (await isThere()) continue;
    console.log(`test/clients/${tests} is left out: it needs ${name}`);
    missing.push(tests);
  }
  return { binding, missing };
}

/** Those of these projects that can run, and what of them cannot: arguments of Jest. */
function whatCanRun(projects, missing) {
  const isAnyClient = missing.length < KINDS_OF_CLIENTS;
  const left = projects.filter((project) => project !== CLIENTS || isAnyClient);
  const patterns = missing.map((tests) => `test/clients/${tests}`);
  const without = patterns.length > 0 ? ['--testPathIgnorePatterns', ...patterns] : [];
  return left.length > 0 ? ['--selectProjects', ...left, ...without] : undefined;
}

/** Resolves with the exit code; with 0 where none of the projects can run. */
async function runTests(projects, { binding, missing }, env, more = []) {
  const args = whatCanRun(projects, missing);
  if (args === undefined) return 0;
  const child = spawn(process.execPath, ['scripts/test.mjs', ...args, ...more], {
    stdio: 'inherit',
    env: { ...process.env, MILLRACE_CLIENTS_LIBRDKAFKA: binding, ...env },
  });
  return new Promise((resolve) => {
    child.once('exit', resolve);
  });
}

async function runOnApacheKafka(clients) {
  // Each installation leaves its topics, and a Kafka with thousands learns of new ones slowly.
  const kafka = await startApacheKafka(JVM, [], await memoryFolder());
  let postgres;
  try {
    const bin = await findSystemPostgres();
    postgres = bin === undefined ? undefined : await startSystemPostgres(bin);
    console.log(
      `On Apache Kafka ${kafka.version} and ${postgres?.version ?? 'the embedded Postgres'}`,
    );
    return await runTests(suites.kafka, clients, {
      MILLRACE_TEST_KAFKA: kafka.address,
      KAFKA_CONFORMANCE_BROKERS: kafka.address,
      KAFKA_CONFORMANCE_SASL_BROKERS: kafka.saslAddress,
      ...(postgres ? { MILLRACE_TEST_DATABASE_URL: postgres.url } : {}),
    });
  } finally {
    await Promise.all([kafka.stop(), postgres?.stop()]);
  }
}

/**
 * Millrace has a user of its own there; the tests' programs may do everything.
 * @param names the tests to run, as a pattern; all by default
 */
async function runOnUnusualKafka(projects, names = '') {
  const kafka = await startApacheKafka(JVM, UNUSUAL_DEFAULTS);
  try {
    console.log(`On Apache Kafka ${kafka.version} with ${UNUSUAL_DEFAULTS.join(', ')}`);
    await grantDocumentedPermissions(kafka.address, saslUser.name);
    const env = {
      MILLRACE_TEST_KAFKA: kafka.address,
      MILLRACE_TEST_KAFKA_BROKERS: kafka.saslAddress,
      KAFKA_SASL_MECHANISM: 'scram-sha-512',
      KAFKA_SASL_USERNAME: saslUser.name,
      KAFKA_SASL_PASSWORD: saslUser.password,
    };
    const nobody = { binding: '', missing: [] };
    return await runTests(projects, nobody, env, ['--testNamePattern', names]);
  } finally {
    await kafka.stop();
  }
}

if (!(await canRunApacheKafka())) {
  console.error('Apache Kafka needs a JVM (17 or newer) and Maven on the PATH.');
  process.exit(1);
}
if (process.argv[2] === 'librdkafka') {
  await builtLibrdkafka();
  process.exit(0);
}
if (process.argv[2] === 'unusual') process.exit(await runOnUnusualKafka(['e2e', 'e2e-rest']));
const clients = await findClients();
const onApacheKafka = await runOnApacheKafka(clients);
console.log('The foreign clients on the embedded broker, and three nodes of Apache Kafka');
const onEmbeddedBroker = await runTests(suites.ownKafka, clients, {
  KAFKA_CONFORMANCE_BROKERS: '',
});
const onUnusualKafka = await runOnUnusualKafka(['e2e-grouped'], WITH_EVERY_TOPIC);
process.exitCode = onApacheKafka || onEmbeddedBroker || onUnusualKafka || 0;
