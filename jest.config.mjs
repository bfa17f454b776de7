/** Jest projects, one per kind of test, and the commands that run them. See CONTRIBUTING.md. */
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
/** E2e files about HTTP and clients. They ask nothing of Kafka that other files do not ask. */
const ABOVE_KAFKA = ['access-limits', 'command-line', 'openapi', 'webhook-requests'];
/** Together they make modules exchange states, events and requests, and wait for each other. */
const BETWEEN_MODULES = ['kafka-commands', 'read-your-writes.long'];
/** Files that need all routes in one process, or start their own installation. */
const ONE_PROCESS = ['access-limits', 'openapi', '*.long'];
/** Files about programs that call the routes which other files test in both layouts. */
const CALLERS = ['client', 'command-line'];
/** Files about what one module sends. `webhooks` covers how its settings and events reach it. */
const INSIDE_A_MODULE = ['webhook-requests', 'webhook-retries'];
const GROUPS = new URL('test/e2e/groups/', import.meta.url);
/** The e2e files that a group imports, and runs on one installation. */
const IN_A_GROUP = readdirSync(GROUPS).flatMap((name) =>
  readFileSync(new URL(name, GROUPS), 'utf8').match(/(?<=^import '\.\.\/)[\w-]+/gm),
);
const FILES_AND_GROUPS = ['test/e2e/*.test.ts', 'test/e2e/groups/*.test.ts'];

/** The projects of `npm test`, of `npm run test:all`, and of the passes of `npm run test:kafka`. */
export const suites = {
  quick: ['unit', 'architecture', 'e2e', 'e2e-rest', 'kill'],
  // `unit` runs again, because only this suite tries all cases of a property.
  all: ['unit', 'broker', 'packaging', 'split', 'split-rest', 'crash', 'long'],
  // The second part of `npm run test:all`. A file of these keeps about a third of a core busy.
  waiting: ['modules', 'conformance'],
  guardedKafka: ['e2e-grouped', 'split'],
  kafka: ['conformance', 'clients', 'sign-in'],
  ownKafka: ['clients', 'generators', 'sqs-clients', 'three-nodes'],
};

export default {
  // More than there are cores on a small machine: many tests wait for servers and receivers.
  maxWorkers: 3,
  testSequencer: '<rootDir>/test/support/jest/longest-first.mjs',
  // No test depends on it: a busy machine may take several times as long as an idle one.
  testTimeout: 180_000,
  // Jest's default of 500 ms reports a leak when a large worker is only slow to exit.
  workerGracefulExitTimeout: 15_000,
  projects: [
    project('unit', [
      'src/**/*.spec.ts',
      'packages/{client,cli,nest}/src/**/*.spec.ts',
      'web/src/**/*.spec.ts',
    ]),
    project('architecture', ['test/architecture/*.test.ts'], without(...PACKAGING)),
    project('e2e', ['test/e2e/*.test.ts'], {
      ...withServers,
      ...without(...ABOVE_KAFKA, '*.long'),
    }),
    project('e2e-grouped', FILES_AND_GROUPS, {
      ...withServers,
      ...without(...ABOVE_KAFKA, '*.long', ...IN_A_GROUP),
    }),
    project(
      'e2e-rest',
      [
        `test/e2e/{${ABOVE_KAFKA}}.test.ts`,
        'test/console/*.test.ts',
        'examples/shop/payments/test/*.test.ts',
      ],
      {
        ...withServers,
        ...without('*.long'),
      },
    ),
    project('kill', ['test/crash/kill.test.ts']),
    project('broker', ['packages/{broker,kafka-protocol}/src/**/*.spec.ts']),
    project('packaging', [`test/architecture/{${PACKAGING}}.test.ts`]),
    project('conformance', ['packages/broker/test/conformance/**/*.test.ts'], without('*.long')),
    project('modules', ['test/modules/**/*.test.ts'], withServers),
    project('split', [`test/e2e/{${BETWEEN_MODULES}}.test.ts`], withProcessPerModule),
    project('split-rest', FILES_AND_GROUPS, {
      ...withProcessPerModule,
      ...without(...BETWEEN_MODULES, ...ONE_PROCESS, ...CALLERS, ...INSIDE_A_MODULE, ...IN_A_GROUP),
    }),
    project('crash', ['test/crash/**/*.test.ts'], without('kill', '*.long')),
    project('long', ['test/**/*.long.test.ts', 'packages/*/test/**/*.long.test.ts'], withServers),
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
