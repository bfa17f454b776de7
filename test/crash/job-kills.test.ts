import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { BatchJob } from '../support/batch-job.js';
import type { CallOptions } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const topic = 'past';
const ids = Array.from({ length: 6000 }, (_, index) => String(index)).sort();

describe('batch jobs', () => {
  let millrace: RealMillrace;
  let directory: string;

  const client = {
    must: <Body>(method: string, path: string, options?: CallOptions) =>
      call<Body>(millrace, method, path, options?.json),
  };

  async function publish(some: readonly string[]): Promise<void> {
    const attributes = { specversion: '1.0', source: '/', type: 'a' };
    const events = some.map((id) => ({
      ...attributes,
      id,
      data: randomBytes(300).toString('hex'),
    }));
    const answer = await fetch(`${millrace.url}/v1/topics/${topic}/events`, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${millrace.adminKey}`,
        'content-type': 'application/cloudevents-batch+json',
      },
      body: JSON.stringify(events),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text);
  }

  /** Kills three times, each time after new progress. @returns how often the job was running */
  async function killDuring(job: BatchJob): Promise<number> {
    let hits = 0;
    for (const part of ['application', 'everything', 'application'] as const) {
      const { done } = (await job.get()).offsets!;
      const { status } = await job.until((now) => now.offsets!.done > done || now.endedAt !== null);
      if (status === 'running') hits += 1;
      await millrace.kill(part);
      await millrace.start();
    }
    return hits;
  }

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'millrace-exports-'));
    millrace = await RealMillrace.create(undefined, { MILLRACE_FILES_DIR: directory });
    await createLoadTopic(millrace, topic, []);
    for (let at = 0; at < ids.length; at += 500) await publish(ids.slice(at, at + 500));
  });
  afterAll(async () => {
    await millrace.remove();
    await rm(directory, { recursive: true });
  });

  const settings = { topic, sliceEvents: 500, leaseSeconds: 3, maxAttempts: 100 };

  it('have each event in exactly one result after kill -9', async () => {
    const job = await BatchJob.create(client, settings);
    // A worker claims again after any error. If the job never ends, the last error is reported.
    const attempt = () =>
      job
        .work(50)
        .then(async () => (await job.get()).status)
        .catch(String);
    const worker = () => eventually(attempt, (status) => status === 'done', 500);
    const [hits] = await Promise.all([killDuring(job), worker(), worker()]);
    expect(hits).toBeGreaterThan(0);
    expect(await job.workedIds()).toEqual(ids);
  }, 600_000);

  it('have each event in exactly one file after kill -9', async () => {
    const files = { url: 'file:lake', format: 'ndjson', successMarker: true };
    const job = await BatchJob.create(client, { ...settings, files, maxFileBytes: 12_000 });
    expect(await killDuring(job)).toBeGreaterThan(0);
    expect(await job.ended()).toMatchObject({ status: 'done', gaps: { count: 0 } });
    expect(await job.onDisk()).toEqual({ ids, files: await job.listed(), isMarked: true });
  }, 600_000);
});
