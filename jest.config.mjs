/** Jest projects, one per kind of test, and the commands that run them. See test/README.md. */
import { readdirSync, readFileSync } from 'node:fs';
import { setCertificatesAside } from './test/support/certificates.mjs';
import { aliases, swcOptions } from './test/support/jest/sources.mjs';

// Every Millrace that a test starts inherits this, and so ignores a developer's `.env`.
process.env.MILLRACE_IGNORE_ENV_FILE = 'true';
setCertificatesAside();

const shared = {
  testEnvironment: '<rootDir>/test/support/jest/environment.mjs',
  runtime: '<rootDir>/test/support/jest/runtime.cjs',
  setupFiles: ['<rootDir>/test/support/property-cases.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  // The rest is for Jest's own loader, which only the files in a sandbox use.
  moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json', 'node'],
  moduleNameMapper: {
    '^(\\.{1,2}/.*)\\.js$': '$1',
    ...Object.fromEntries(
      Object.entries(aliases).map(([pattern, path]) => [pattern, `<rootDir>/${path}.ts`]),
    ),
  },
  transform: { '^.+\\.ts$': ['@swc/jest', swcOptions] },
};

const project = (displayName, testMatch, more = {}) => ({
  ...shared,
  displayName,
  // Each project crawls its roots at the start.
  roots: [...new Set(testMatch.map((pattern) => `<rootDir>/${pattern.split('/')[0]}`))],
  testMatch: testMatch.map((pattern) => `<rootDir>/${pattern}`),
  ...more,
});

const withServers = {
  globalSetup: '<rootDir>/test/support/global-setup.mjs',
  globalTeardown: '<rootDir>/test/support/global-teardown.mjs',
};
const withProcessPerModule = { ...withServers, globals: { millraceLayout: 'split' } };

/** Leaves out the files with these names; `*.long` is a pattern. */
const without = (...names) => ({
  testPathIgnorePatterns: names.map((name) => `/${name.replace('*', '[^/]*')}\\.test\\.ts$`),
});

/** Architecture tests that pack, install or compile something. */
const PACKAGING = [
  'broker-package',
  'client-package',
  'clients-setup',
  'helm-chart',
  'librdkafka-build',
];
/** E2e files and groups whose result depends on the broker. */
const ON_THE_BROKER = ['publishing-and-reading', 'deliveries', 'kafka-commands'];
/** E2e files and groups about HTTP or Nest alone. They run in one process on the embedded broker. */
const ABOUT_HTTP = ['openapi', 'http', 'app'];
/** Together they make modules exchange states, events and requests, and wait for each other. */
const BETWEEN_MODULES = ['kafka-commands', 'read-your-writes.long'];
/** The groups that `split-rest` runs. `.ci/run` leaves their run in one process to `together`. */
const IN_BOTH_LAYOUTS = ['publishing-and-reading', 'deliveries', 'features'];
const leftToSplit = process.env.TEST_ALL_FOLLOWS ? IN_BOTH_LAYOUTS : [];
/** Tests of the scripts and of a start's details, which few changes can break. */
const START_UP = [
  'crash/bundle',
  'crash/env-file',
  'modules/platform/embedded-postgres',
  'modules/scripts/compile',
  'modules/scripts/start',
  'modules/support/servers',
];
/** The broker's options and its defences. No change of the application can break them. */
const BROKER_EDGES = [
  'bad-peers',
  'broker-command-line',
  'compressed-batches',
  'fuzz',
  'sasl-fuzz',
  'sasl-users',
  'tls-settings',
];
/** Long tests that only `.ci/run --full` runs. */
const SLOW = [
  // Repeats in a further layout.
  'e2e/read-your-writes',
  'split/gateway',
  'crash/queue-kills',
  // How the packages retry and resume.
  'crash/client',
  'crash/command-line',
  // Kills and outages in one feature, whose engine the other crash tests kill too.
  'crash/client-services',
  'crash/key-rotation',
  'crash/outcome-kills',
  'crash/queue-outages',
  'crash/restored-database',
  'crash/retry-now',
  'crash/sqs',
  'crash/unique-jobs',
  'crash/webhook-batches',
  'crash/webhook-interruptions',
  'crash/webhook-outages',
  // Repeats over TLS, and in a browser.
  'crash/secured-kafka',
  'e2e/browser',
  // Other projects' programs.
  'e2e/openapi-tools',
  'e2e/runtimes',
  'e2e/orms',
  'e2e/vendure',
  'e2e/bullmq-table',
  'e2e/library-errors',
  'crash/alerts',
  'sources/provider-sdks',
  // Long runs: installs, builds, floods, demos and backups.
  'e2e/tarballs',
  'idle',
  'split/steps',
  'docs/slow-pages',
  'docs/site',
  'conformance/bad-peers',
  'crash/abuse',
  'crash/failovers',
  'crash/failures',
  'crash/full-memory',
  'crash/small-memory',
  'crash/shop',
  'crash/saga',
  'crash/backup',
  'e2e/restored-log',
  'e2e/moved-work',
  'crash/move-command',
  'persistence/rows-read',
  'queues/many-unique-jobs',
].map((name) => `${name}.long`);
/** It keeps two cores busy. Beside other tests, its waits would only measure its share of them. */
const AT_SCALE = 'crash/customers.long';
const GROUPS = new URL('test/e2e/groups/', import.meta.url);
/** The e2e files that a group imports, and runs on one installation. */
const IN_A_GROUP = readdirSync(GROUPS).flatMap(
  (name) => readFileSync(new URL(name, GROUPS), 'utf8').match(/(?<=^import '\.\.\/)[\w-]+/gm) ?? [],
);

/** The test files with these names, wherever they are. */
const named = (...names) =>
  names.flatMap((name) => [`test/**/${name}.test.ts`, `packages/*/test/**/${name}.test.ts`]);
const e2e = (...names) => names.map((name) => `test/e2e/**/${name}.test.ts`);

/** The projects of each command. test/README.md says which part of `.ci/run` runs them. */
export const suites = {
  quick: ['unit', 'architecture', 'e2e', 'e2e-features', 'e2e-http', 'kill'],
  // `unit` runs again, because only this suite tries all cases of a property.
  all: ['unit', 'broker', 'split-rest', 'crash', 'long'],
  // The second run of `npm run test:all`. A file of these keeps about a third of a core busy.
  waiting: ['modules', 'conformance'],
  slow: [
    'slow',
    'packaging',
    'planted-bugs',
    'together',
    'split',
    'start-up',
    'broker-edges',
    'log-move',
  ],
  // `npm run test:slow` runs this first, with nothing beside it.
  alone: ['scale'],
  console: ['console'],
  // The passes of `npm run test:kafka`.
  guardedKafka: ['e2e'],
  plainKafka: ['conformance', 'log-move', 'broker-edges'],
  kafkaLayouts: ['e2e-features', 'split'],
  kafkaClients: ['clients', 'sign-in'],
  embeddedClients: ['clients', 'generators', 'sqs-clients', 'three-nodes'],
};

export default {
  // More than there are cores on a small machine: many tests wait for servers and receivers.
  maxWorkers: 3,
  reporters: ['default', '<rootDir>/test/support/jest/time-reporter.mjs'],
  testSequencer: '<rootDir>/test/support/jest/longest-first.mjs',
  // No test depends on it: a busy machine may take several times as long as an idle one.
  testTimeout: 180_000,
  // Jest's default of 500 ms reports a leak when a large worker is only slow to exit.
  workerGracefulExitTimeout: 15_000,
  projects: [
    project('unit', [
      'src/**/*.spec.ts',
      'packages/{client,cli,nest,testing}/src/**/*.spec.ts',
      'web/src/**/*.spec.ts',
    ]),
    project('architecture', ['test/architecture/*.test.ts'], without(...PACKAGING)),
    project('e2e', e2e(...ON_THE_BROKER), { ...withServers, ...without(...leftToSplit) }),
    project('e2e-features', e2e('*'), {
      ...withServers,
      ...without(...ON_THE_BROKER, ...ABOUT_HTTP, ...IN_A_GROUP, ...leftToSplit, '*.long'),
    }),
    project(
      'e2e-http',
      [
        ...e2e(...ABOUT_HTTP),
        'test/console/*.test.ts',
        'examples/{shop/payments,gallery}/test/*.test.ts',
      ],
      { ...withServers, ...without('*.long') },
    ),
    // For `npm test -- PATH`. The suites run these files through their groups.
    project('e2e-alone', e2e(...IN_A_GROUP), withServers),
    project('kill', ['test/crash/kill.test.ts']),
    project('broker', ['packages/{broker,kafka-protocol}/src/**/*.spec.ts']),
    project('packaging', [`test/architecture/{${PACKAGING}}.test.ts`]),
    project(
      'conformance',
      ['packages/broker/test/conformance/**/*.test.ts'],
      without(...BROKER_EDGES, '*.long'),
    ),
    project('broker-edges', [`packages/broker/test/conformance/{${BROKER_EDGES}}.test.ts`]),
    project('modules', ['test/modules/**/*.test.ts'], {
      ...withServers,
      ...without('log-move', ...START_UP, '*.long'),
    }),
    project('log-move', ['test/modules/platform/log-move.test.ts'], withServers),
    project('start-up', [`test/{${START_UP}}.test.ts`], withServers),
    project('together', e2e(...IN_BOTH_LAYOUTS), withServers),
    project('split', e2e(...BETWEEN_MODULES), withProcessPerModule),
    project('split-rest', e2e('*'), {
      ...withProcessPerModule,
      ...without(...BETWEEN_MODULES, ...ABOUT_HTTP, 'client-and-retries', ...IN_A_GROUP, '*.long'),
    }),
    project('crash', ['test/crash/**/*.test.ts'], without('kill', ...START_UP, '*.long')),
    project('long', named('*.long'), {
      ...withServers,
      ...without(...SLOW, AT_SCALE, 'planted-*', 'test/console/*'),
    }),
    project('console', ['test/console/*.long.test.ts'], withServers),
    project('slow', named(...SLOW), withServers),
    project('scale', named(AT_SCALE), withServers),
    project('planted-bugs', ['test/crash/planted-*.test.ts'], withServers),
    project('clients', ['test/clients/**/*.test.ts'], {
      globalSetup: '<rootDir>/test/clients/support/global-setup.mjs',
      globalTeardown: '<rootDir>/test/clients/support/global-teardown.mjs',
      ...without('generated-clients'),
    }),
    project('generators', ['test/clients/generated-clients.test.ts']),
    project('sqs-clients', ['test/sqs/*.test.ts'], withServers),
    project('sign-in', ['test/kafka/sign-in/*.test.ts'], withServers),
    project('three-nodes', ['test/kafka/*.test.ts'], withServers),
  ],
};
