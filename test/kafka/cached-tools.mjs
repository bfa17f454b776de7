/**
 * Tools of other people's that tests and benchmarks run, installed once into the user's cache
 * folder: no dependencies of the project.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { access, copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { downloadEnvironment } from '../support/certificates.mjs';

const run = promisify(execFile);
const TYPESCRIPT = ['openapi-typescript@7.13.0', 'typescript@5.9.3'];
const PYTHON_GENERATOR = 'openapi-python-client==0.29.1';
const KAFKA_PYTHON = 'kafka-python[lz4,snappy,zstd]==3.0.13';
/** grpcio-tools brings protoc. */
const CONFLUENT_KAFKA = [
  'confluent-kafka[avro,protobuf,json,schemaregistry]==2.16.2',
  'grpcio-tools==1.86.1',
];
const DUCKDB = 'duckdb==2.0.1';
const MOTO = '5.2.7';
/** Flask makes moto a server; `moto[server]` would add the libraries of all other services. */
const MOTO_AND_DUCKDB = [`moto[s3]==${MOTO}`, 'flask~=3.1', 'flask-cors~=6.1', DUCKDB];
const SQS_PYTHON = [
  'boto3==1.45.15',
  'celery[sqs]==5.7.0',
  'kombu==5.7.0',
  `moto==${MOTO}`,
  'pytest==9.2.0',
  'freezegun==1.5.5',
];
/** npm adds Nest 11, the newest that @ssut/nestjs-sqs accepts. */
const SQS_NODE = ['sqs-consumer@15.0.3', '@ssut/nestjs-sqs@3.0.1', '@aws-sdk/client-sqs@3.1197.0'];
const SQS_JAVA = '2.61.10';
/** `whatsapp` is Meta's SDK; its version 1.0.0 is empty. The first package names the cache's folder. */
const PROVIDER_SDKS = [
  'svix@2.8.0',
  '@shopify/shopify-api@15.0.0',
  '@slack/bolt@5.2.0',
  '@paddle/paddle-node-sdk@3.10.0',
  'square@46.0.0',
  'whatsapp@0.0.5-Alpha',
  '@zoom/rivet@0.4.0',
  '@linear/sdk@104.2.0',
  'razorpay@2.9.8',
  '@hubspot/api-client@13.5.0',
  '@sendgrid/eventwebhook@8.0.0',
  'discord-interactions@4.4.0',
  '@line/bot-sdk@11.0.0',
];
/** The oldest version that the Python client supports. */
const OLDEST_DJANGO = 'django==5.2.20';
const POSTGRES = 'postgresql=15.18';
const caches = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');

const succeeds = (...command) =>
  run(...command).then(
    () => true,
    () => false,
  );

/** Whether there is a Python, 3.14 or newer, that can make a virtual environment. */
export const hasPython = () =>
  succeeds('python3', ['-c', 'import sys, venv, ensurepip; assert sys.version_info >= (3, 14)']);

/** Whether there is a Go compiler. */
export const hasGo = () => succeeds('go', ['version']);

/** Whether micromamba, the installer of conda-forge's programs, is there. */
export const hasMicromamba = () => succeeds('micromamba', ['--version']);

const folders = new Map();

/** Makes a folder of the cache once. Callers that overlap share one download. */
const once = (name, make) => folders.getOrInsertComputed(name, () => makeFolder(name, make));

/** Writes `complete` last, so that an interrupted download starts again. */
async function makeFolder(name, make) {
  const folder = join(caches, 'millrace-tests', name);
  const complete = join(folder, 'complete');
  const isMade = await access(complete).then(
    () => true,
    () => false,
  );
  if (!isMade) {
    await mkdir(folder, { recursive: true });
    await make(folder);
    await writeFile(complete, '');
  }
  return folder;
}

async function environmentOf(python, requirements) {
  // `python3` names another Python after an upgrade, and that one needs an environment of its own.
  const { stdout: release } = await run(python, ['--version']);
  const version = hash('sha256', [python, release, ...requirements].join()).slice(0, 12);
  return once(`${requirements[0]}-${version}`, async (folder) => {
    await run(python, ['-m', 'venv', folder]);
    await run(join(folder, 'bin/pip'), ['install', '--quiet', ...requirements]);
  });
}

/** A virtual environment with one package, and others that go with it. */
export const environmentWith = (...requirements) => environmentOf('python3', requirements);

/** The folder with the programs of one of conda-forge's packages, given as `name=version`. */
async function condaPrograms(wanted) {
  const made = await once(wanted.replace('=', '-'), async (folder) => {
    const options = ['--quiet', '--yes', '--channel=conda-forge'];
    await run('micromamba', ['create', ...options, `--prefix=${join(folder, 'env')}`, wanted]);
  });
  return join(made, 'env/bin');
}

/** A folder whose `node_modules` has these packages, each given as `name@version`. */
export const npmPackages = (...packages) =>
  once(packages[0], async (folder) => {
    // npm would keep the half-unpacked packages of an interrupted download.
    for (const name of ['node_modules', 'package-lock.json'])
      await rm(join(folder, name), { recursive: true, force: true });
    await writeFile(join(folder, 'package.json'), '{"private":true}\n');
    const options = { cwd: folder, env: downloadEnvironment() };
    await run('npm', ['install', '--no-audit', '--no-fund', ...packages], options);
  });

/** A folder whose `node_modules` has the packages of a project's lockfile. */
export async function lockedPackages(project) {
  const version = hash('sha256', await readFile(join(project, 'package-lock.json'))).slice(0, 12);
  return once(`${basename(project)}-${version}`, async (cwd) => {
    for (const name of ['package.json', 'package-lock.json', '.npmrc'])
      await copyFile(join(project, name), join(cwd, name));
    await run('npm', ['ci', '--no-audit', '--no-fund'], { cwd, env: downloadEnvironment() });
  });
}

function mavenDependency(artifact) {
  const [group, name, version] = artifact.split(':');
  return `<dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`;
}

/** A folder with the jars of these artifacts (`group:name:version`) and of their dependencies. */
export async function mavenJars(name, artifacts) {
  const made = await once(name, async (folder) => {
    await writeFile(
      join(folder, 'pom.xml'),
      `<project><modelVersion>4.0.0</modelVersion>
<groupId>local</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging>
<dependencies>${artifacts.map(mavenDependency).join('')}</dependencies>
</project>`,
    );
    const goal = ['-B', '-q', 'dependency:copy-dependencies', '-DincludeScope=runtime'];
    const args = [...goal, `-DoutputDirectory=${join(folder, 'libs')}`];
    await run('mvn', args, { cwd: folder }).catch((cause) => {
      // Maven prints its errors to standard output, which the message of `cause` lacks.
      throw new Error(`Maven has failed in ${folder}: ${cause.stdout}`, { cause });
    });
  });
  return join(made, 'libs');
}

/** The folder of `node_modules` with `openapi-typescript` and `tsc`. */
export const typescriptGenerator = () => npmPackages(...TYPESCRIPT);

async function pythonClientPins() {
  const project = join(import.meta.dirname, '../../packages/python/pyproject.toml');
  return (await readFile(project, 'utf8')).match(/(?<=")[\w-]+==[\d.]+/g);
}

/** A virtual environment with the versions that packages/python pins for its development. */
export const pythonClientTools = async () => environmentWith(...(await pythonClientPins()));

/** The same with the oldest Python and Django that the client supports. It needs micromamba. */
export async function oldestPythonClientTools() {
  const pins = (await pythonClientPins()).filter((pin) => !pin.startsWith('django=='));
  return environmentWith(OLDEST_DJANGO, ...pins);
}

/** A virtual environment with `openapi-python-client`. */
export const pythonGenerator = () => environmentWith(PYTHON_GENERATOR);

/** A virtual environment with Schemathesis, which derives requests from an OpenAPI document. */
export const schemathesis = () => environmentWith('schemathesis==4.32.5');

/** The folder of `node_modules` with Redocly's linter for OpenAPI documents. */
export const redocly = () => npmPackages('@redocly/cli@2.83.0');

/** The folder of `node_modules` with the SDKs of the senders of webhooks. */
export const providerSdks = () => npmPackages(...PROVIDER_SDKS, '--ignore-scripts');

/** The folder of a package with a program for this machine, such as `@pnpm/exe.linux-x64`. */
async function nativePackage(prefix, version) {
  const name = `${prefix}${process.platform}-${process.arch}`;
  return join(await npmPackages(`${name}@${version}`), 'node_modules', name);
}

/** The path of pnpm. */
export const pnpmProgram = async () => join(await nativePackage('@pnpm/exe.', '12.30.1'), 'pnpm');

/** The folder of the programs of Postgres 15, the oldest target of `millrace migrate`. */
export const postgres15 = () => condaPrograms(POSTGRES);

/** A virtual environment with kafka-python and all codecs. */
export const kafkaPython = () => environmentWith(KAFKA_PYTHON);

/** A virtual environment with confluent-kafka and its serializers for a schema registry. */
export const confluentKafka = () => environmentWith(...CONFLUENT_KAFKA);

/** A virtual environment with an S3 server and a reader of files. */
export const motoAndDuckDb = () => environmentWith(...MOTO_AND_DUCKDB);

/** A virtual environment with the readers of files that the docs show. */
export const fileReaders = () => environmentWith(DUCKDB, 'pyarrow==27.0.0');

/** A virtual environment with boto3, Celery, and what moto's tests import. Little of moto runs. */
export const sqsPython = () => environmentWith(...SQS_PYTHON, '--no-compile');

/**
 * A virtual environment with the stream processor that the docs show. It needs a confluent-kafka
 * older than 2.16, which has no build for Python 3.15. That is why `.python-version` says 3.14.
 */
export const quixStreams = () => environmentWith('quixstreams==3.28.2', '--no-compile');

/** The folder of `node_modules` with sqs-consumer and @ssut/nestjs-sqs. */
export const sqsNode = () => npmPackages(...SQS_NODE);

/** A folder with the jars of AWS's SQS client for Java. */
export const sqsJars = () =>
  mavenJars(`aws-sqs-${SQS_JAVA}`, [`software.amazon.awssdk:sqs:${SQS_JAVA}`]);

/** A folder with `tests/test_sqs` of moto. Only its source package has the tests. */
export const motoSqsTests = () =>
  once(`moto-tests-${MOTO}`, async (cwd) => {
    const pip = join(await sqsPython(), 'bin/pip');
    await run(pip, ['download', '--quiet', '--no-deps', '--no-binary=moto', `moto==${MOTO}`], {
      cwd,
    });
    const paths = ['__init__.py', 'test_sqs'].map((path) => `moto-${MOTO}/tests/${path}`);
    await run('tar', ['-xzf', `moto-${MOTO}.tar.gz`, '--strip-components=1', ...paths], { cwd });
  });
