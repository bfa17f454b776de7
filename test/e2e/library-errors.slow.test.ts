import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

import type { Page } from '#lib/collections/paging.js';
import type { FailureGroup } from '#model/deliveries/delivery-shapes.js';
import { npmPackages } from '../kafka/cached-tools.mjs';
import { downloadEnvironment } from '../support/certificates.mjs';
import { freshDatabase, type TestDatabase } from '../support/fresh-database.js';
import { untilMatches } from '../support/until-passes.js';
import { useMillrace } from '../support/use-millrace.js';

const millrace = useMillrace();
const ROOT = resolve(import.meta.dirname, '../..');
const PACKAGES = [
  'nodemailer@11.4.1',
  '@aws-sdk/client-s3@3.1200.0',
  '@prisma/adapter-pg@7.10.1',
  '@prisma/client@7.10.1',
  'axios@1.23.0',
  'drizzle-orm@0.45.4',
  'ioredis@5.11.1',
  'knex@3.3.0',
  'kysely@0.28.21',
  'pg@8.23.1',
  'prisma@7.10.1',
  'sequelize@6.37.8',
  'zod@4.6.7',
];
const CUSTOMERS = 3;

// A job's type is its library, and its key is the cause from which it fails.
describe('the errors of real libraries', () => {
  let project: string;
  let database: TestDatabase;
  let worker: ChildProcess | undefined;
  let queue: string;

  beforeAll(async () => {
    project = await mkdtemp(join(await npmPackages(...PACKAGES, '--ignore-scripts'), 'project-'));
    database = await freshDatabase();
    await cp(join(import.meta.dirname, 'library-errors'), project, { recursive: true });
    await mkdir(join(project, 'node_modules'));
    for (const name of ['@millrace', 'typeorm'])
      await symlink(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
    const env = {
      ...downloadEnvironment(),
      CHECKPOINT_DISABLE: '1',
      DATABASE_URL: database.url,
      MILLRACE_URL: new URL(millrace().installation.url('GET', '/v1/topics')).origin,
      MILLRACE_API_KEY: millrace().installation.adminKey,
    };
    const options = { cwd: project, env };
    await promisify(execFile)(
      process.execPath,
      ['../node_modules/.bin/prisma', 'generate'],
      options,
    );
    const topic = await millrace().createTopic();
    queue = await millrace().createQueue(topic, { queue: { retry: { maxAttempts: 1 } } });
    worker = spawn(process.execPath, ['worker.mjs', topic, queue], {
      ...options,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [jobs] = await Promise.race([once(worker.stdout!, 'data'), once(worker, 'exit')]);
    if (!Buffer.isBuffer(jobs)) throw new Error('The worker has failed.');
    await untilMatches(() => millrace().must('GET', `/v1/queues/${queue}/stats`), {
      dead: Number(jobs),
    });
  }, 600_000);
  afterAll(async () => {
    if (worker?.kill('SIGKILL')) await once(worker, 'exit');
    await database.drop();
    await rm(project, { recursive: true });
  });

  /** The groups of each library and cause. */
  async function causesOf() {
    const path = `/v1/subscriptions/${queue}/failure-groups?limit=500`;
    const { data } = await millrace().must<Page<FailureGroup>>('GET', path);
    const revealing = /insert into|Ada|Bob|Neil|Sons|Cy|Long/i;
    expect(data.filter(({ pattern }) => revealing.test(pattern))).toEqual([]);
    return [...Map.groupBy(data, ({ type, example }) => `${type}: ${example.key}`)];
  }

  it('are one group for each cause', async () => {
    const causes = await causesOf();
    expect(causes).toHaveLength(58);
    expect(causes.filter(([, [group]]) => group!.deadLetters !== CUSTOMERS)).toEqual([]);
  });
});
