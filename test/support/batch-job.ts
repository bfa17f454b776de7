import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

import type { Page } from '#lib/collections/paging.js';
import type { ExportFileView, JobView } from '#modules/batches/http/job.dto.js';
import type { ClaimView, SliceView } from '#modules/batches/http/slice.dto.js';
import type { MillraceClient } from './client.js';
import { eventually } from './eventually.js';

/** A page of a slice. */
export interface SlicePage {
  readonly events: readonly { offset: number; event: { id: string; data: unknown } }[];
  readonly gaps: readonly object[];
  readonly nextOffset: number;
  readonly done: boolean;
}

/** A batch job through REST. A refused request rejects with its status and problem. */
export class BatchJob {
  readonly path: string;

  constructor(
    private readonly client: Pick<MillraceClient, 'must'>,
    readonly id: string,
  ) {
    this.path = `/v1/batch-jobs/${id}`;
  }

  static async create(client: Pick<MillraceClient, 'must'>, json: object): Promise<BatchJob> {
    const { id } = await client.must<JobView>('POST', '/v1/batch-jobs', { json });
    return new BatchJob(client, id);
  }

  get(): Promise<JobView> {
    return this.client.must('GET', this.path);
  }

  until(satisfied: (job: JobView) => boolean): Promise<JobView> {
    return eventually(() => this.get(), satisfied, 120);
  }

  ended(): Promise<JobView> {
    return this.until(({ status }) => status !== 'running');
  }

  post<Body = SliceView>(verb: string, json?: object): Promise<Body> {
    return this.client.must('POST', `${this.path}/${verb}`, { json });
  }

  claim(): Promise<ClaimView> {
    return this.post('claim');
  }

  read(lease: string | null, query = ''): Promise<SlicePage> {
    return this.client.must('GET', `${this.path}/events?lease=${lease}${query}`);
  }

  async slices(query = '') {
    return (await this.client.must<Page<SliceView>>('GET', `${this.path}/slices?limit=500${query}`))
      .data;
  }

  async files() {
    return (await this.client.must<Page<ExportFileView>>('GET', `${this.path}/files?limit=500`))
      .data;
  }

  /** Works until no slice is free. The result of a slice is the list of its events' ids. */
  async work(limit = 2): Promise<void> {
    for (;;) {
      const { lease, slice } = await this.claim();
      if (slice === null) return;
      const result = (slice.result ?? []) as string[];
      let page: SlicePage;
      do {
        page = await this.read(lease, `&limit=${limit}`);
        result.push(...page.events.map(({ event }) => event.id));
        await this.post('progress', { lease, nextOffset: page.nextOffset, result });
      } while (!page.done);
      await this.post('complete', { lease });
    }
  }

  /** The ids in the results of `work`, sorted. */
  async workedIds(): Promise<string[]> {
    return (await this.slices()).flatMap(({ result }) => result as string[]).sort();
  }

  /** The content of an NDJSON export's directory, whatever the job lists. */
  async onDisk() {
    const folder = fileURLToPath((await this.get()).folderUrl!);
    const all = (await readdir(folder, { recursive: true })).sort();
    const files = [];
    const ids: string[] = [];
    for (const name of all.filter((each) => each.endsWith('.ndjson.gz'))) {
      const content = await readFile(join(folder, name));
      const lines = gunzipSync(content).toString().split('\n').slice(0, -1);
      ids.push(...lines.map((line) => (JSON.parse(line) as { id: string }).id));
      files.push({ name, events: lines.length, sizeBytes: content.length });
    }
    return { files, ids: ids.sort(), isMarked: all.includes('_SUCCESS') };
  }

  /** The listed files in the form of `onDisk`. */
  async listed() {
    const files = (await this.files()).map(({ name, events, sizeBytes }) => ({
      name,
      events,
      sizeBytes,
    }));
    return files.sort((one, other) => (one.name < other.name ? -1 : 1));
  }
}
