/**
 * `npm run test:kafka -- [PART] [PATH…] [JEST'S OPTIONS]`: the tests on Apache Kafka, or those of
 * them in some files and folders. The parts are at the end of this file.
 */
import { build, finish, runPass, selection } from '../../scripts/test/run.mjs';
import { dependsOnBroker, suiteOf } from '../../scripts/test/suites.mjs';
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

/** Without the optimizing compiler, which costs more time than it saves under the tests' light load. */
const JVM = ['-Xms512m', '-Xmx2g', '-XX:TieredStopAtLevel=1'];

/** What Millrace must not depend on. */
const UNUSUAL_DEFAULTS = [
  'auto.create.topics.enable=false',
  'compression.type=zstd',
  'log.message.timestamp.type=LogAppendTime',
  'message.max.bytes=100000',
  'num.partitions=7',
];
/** With the new group protocol, the broker sets these times, and its defaults make tests wait. */
const QUICK_GROUPS = ['heartbeat.interval.ms=500', 'session.timeout.ms=10000'].flatMap(
  (setting) => [`group.consumer.${setting}`, `group.consumer.min.${setting}`],
);
/** The names of e2e tests that together use every kind of topic. */
const WITH_EVERY_TOPIC =
  'publishing|commands over Kafka|streams|webhook that fails|exist in Kafka|the attempt log';

/** What foreign clients need, and the tests that need it. */
const NEEDS = {
  'a JDK': { isThere: canCompileJava, tests: '(java|tools)' },
  'python3 with venv': { isThere: hasPython, tests: '(rest|python)' },
  'a Go compiler': { isThere: hasGo, tests: 'go' },
};

const below = (folders) => (path) => new RegExp(`^${folders}`).test(path);
const isKafkaClient = below('test/(clients/[^/]+$|kafka/librdkafka)');
const isSignIn = below('test/kafka/sign-in/');
/** The e2e tests in folders share an installation, which follows the layout and broker of the pass. */
const isFeature = below('test/e2e/[^/]+/');
const isReadYourWrites = below('test/e2e/read-your-writes');
const SPLIT = { MILLRACE_TEST_LAYOUT: 'split' };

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

/** Runs a pass with further variables, and with Jest's options unless the user gave some. */
const run = (pass, env, options = []) =>
  runPass(
    {
      workers: 3,
      isRepeat: true,
      command: `npm run test:kafka -- ${part}`,
      ...pass,
      env: { ...pass.env, ...env },
    },
    { ...selected, options: selected.options.length > 0 ? selected.options : options },
  );

const hasTests = ({ takes }) => selected.files.some(takes);

async function runOnApacheKafka(pass) {
  if (!hasTests(pass)) return;
  const withSignIn = selected.files.filter(pass.takes).some(isSignIn);
  const kafka = await startApacheKafka(JVM, [], await memoryFolder(), withSignIn);
  try {
    console.log(`On Apache Kafka ${kafka.version}`);
    await run(pass, {
      MILLRACE_TEST_KAFKA: kafka.address,
      MILLRACE_TEST_KAFKA_SIGN_IN: JSON.stringify(kafka.signIn),
      KAFKA_CONFORMANCE_BROKERS: kafka.address,
      KAFKA_CONFORMANCE_SASL_BROKERS: kafka.saslAddress,
    });
  } finally {
    await kafka.stop();
  }
}

/**
 * Millrace has a user of its own there, with only the documented permissions; the tests' programs
 * may do everything.
 */
async function runOnGuardedKafka(pass, { defaults = [], env, options }) {
  if (!hasTests(pass)) return;
  // Each installation leaves its topics, and a Kafka with thousands learns of new ones slowly.
  const kafka = await startApacheKafka(
    JVM,
    [...defaults, ...GUARDED, ...QUICK_GROUPS],
    await memoryFolder(),
  );
  try {
    console.log(`On Apache Kafka ${kafka.version} with ${['ACLs', ...defaults].join(', ')}`);
    await grantDocumentedPermissions(kafka.address, saslUser.name);
    const signIn = {
      MILLRACE_TEST_KAFKA: kafka.address,
      MILLRACE_TEST_KAFKA_BROKERS: kafka.saslAddress,
      KAFKA_SASL_MECHANISM: 'scram-sha-512',
      KAFKA_SASL_USERNAME: saslUser.name,
      KAFKA_SASL_PASSWORD: saslUser.password,
    };
    await run(pass, { ...signIn, ...env }, options);
  } finally {
    await kafka.stop();
  }
}

/** Gives `use` the environment for the system's Postgres, if the machine has one. */
async function withSystemPostgres(use) {
  const bin = await findSystemPostgres();
  const postgres = bin === undefined ? undefined : await startSystemPostgres(bin);
  console.log(`On ${postgres?.version ?? 'the embedded Postgres'}`);
  try {
    await use(postgres ? { MILLRACE_TEST_DATABASE_URL: postgres.url } : {});
  } finally {
    await postgres?.stop();
  }
}

const runEndToEnd = (pass) => withSystemPostgres((env) => runOnGuardedKafka(pass, { env }));

const parts = {
  /** The default, which `.ci/run` runs. */
  async broker() {
    // This pass mostly waits for Kafka's timeouts, so the other runs meanwhile.
    const faults = run({
      name: 'Faults of a cluster',
      takes: (path) => suiteOf(path) === 'kafka',
      // Each file starts three brokers of its own.
      workers: 1,
      isRepeat: false,
    });
    await runEndToEnd({ name: 'What depends on the broker', takes: dependsOnBroker });
    await faults;
  },

  /** All features with a process per module, and some on a Kafka with unusual defaults. */
  async layouts() {
    await runEndToEnd({
      name: 'All features, with a process per module',
      takes: (path) => isFeature(path) || isReadYourWrites(path),
      workers: 2,
      env: SPLIT,
    });
    await runEndToEnd({
      name: "Consumers with each of Confluent's modes",
      takes: below('test/e2e/kafka-consumers'),
      env: { MILLRACE_TEST_CLIENTS: 'all' },
    });
    await runOnGuardedKafka(
      { name: 'Each kind of topic', takes: isFeature },
      { defaults: UNUSUAL_DEFAULTS, options: ['--testNamePattern', WITH_EVERY_TOPIC] },
    );
  },

  /** The conformance tests and other projects' clients, which expect the same of both brokers. */
  async clients() {
    await runOnApacheKafka({
      name: 'Conformance',
      takes: below('(packages/broker/test|test/modules/migrate)/'),
      // These files mostly wait.
      workers: 5,
    });
    const isClientsTest = (path) => suiteOf(path) === 'clients';
    if (!selected.files.some(isClientsTest)) return;
    const { binding, missing } = await findClients();
    const canRun = (path) => !missing.some((tests) => below(`test/(clients|kafka)/${tests}`)(path));
    const env = { MILLRACE_CLIENTS_LIBRDKAFKA: binding };
    await runOnApacheKafka({
      name: 'Foreign clients, and signing in',
      takes: (path) => (isKafkaClient(path) && canRun(path)) || isSignIn(path),
      env,
    });
    await run({
      name: 'Foreign clients on the embedded broker, and clusters of Apache Kafka',
      takes: (path) => isClientsTest(path) && canRun(path) && !isSignIn(path),
      env: { ...env, KAFKA_CONFORMANCE_BROKERS: '' },
      isRepeat: false,
    });
  },
};

const args = process.argv.slice(2);
const part = Object.hasOwn(parts, args[0]) ? args.shift() : 'broker';
const selected = selection(args);
if (!(await canRunApacheKafka())) {
  console.error('Apache Kafka needs a JVM (25 or newer) and Maven on the PATH.');
  process.exit(1);
}
await build(selected.files);
await parts[part]();
await finish();
