import { stringify, Millrace } from '@millrace/client';
import { Failure } from './failure.js';
import type { Host } from './host.js';
import { Patience } from './patience.js';
import { targetOf } from './secrets.js';
import { counted, table } from './text.js';

/** The options of every command. */
export interface GlobalOptions {
  readonly url?: string;
  readonly json?: boolean;
  readonly patience: number;
}

interface Page<Entry> {
  readonly data: readonly Entry[];
  readonly nextCursor: string | null;
}

type PageReader<Entry> = (query: { limit: number; cursor?: string }) => Promise<Page<Entry>>;

const PROGRESS_MS = 2_000;

/** Yields the entries of each page of a list. */
export async function* pagesOf<Entry>(pageAt: PageReader<Entry>): AsyncGenerator<readonly Entry[]> {
  let cursor: string | undefined;
  do {
    const { data, nextCursor } = await pageAt({ limit: 500, cursor });
    yield data;
    cursor = nextCursor ?? undefined;
  } while (cursor !== undefined);
}

/** Reads all pages of a list. */
export async function entriesOf<Entry>(pageAt: PageReader<Entry>): Promise<Entry[]> {
  return (await Array.fromAsync(pagesOf(pageAt))).flat();
}

/** One run of a command: its client, its output, and the signal that stops it. */
export class Session {
  readonly url: string;
  readonly json: boolean;
  readonly client: Millrace;
  /** The client's `request`, which stops with the command. */
  readonly request: Millrace['request'];
  readonly patience: Patience;
  private readonly apiKey: string | undefined;
  private readonly stopped = new AbortController();
  /** Aborts with the failure that stops the command. */
  readonly signal = this.stopped.signal;
  private progressTimer: NodeJS.Timeout | undefined;

  constructor(
    readonly host: Host,
    options: GlobalOptions,
  ) {
    const stop = (reason: Failure) => this.stopped.abort(reason);
    host.signal.addEventListener('abort', () => stop(new Failure('interrupted', 'Interrupted.')));
    ({ url: this.url, apiKey: this.apiKey } = targetOf(options.url, host.env));
    this.json = options.json ?? false;
    this.patience = new Patience(options.patience, (text) => this.note(text), stop);
    this.client = this.clientOn(host.fetch);
    this.request = this.requestOf(this.client);
  }

  /** Sends one request, and adds the `ETag` of its response to the entity. */
  async tagged<Entity extends object>(
    send: (request: Millrace['request']) => Promise<Entity>,
  ): Promise<Entity & { readonly etag: string }> {
    let etag: string | undefined;
    const client = this.clientOn(async (url, init) => {
      const response = await this.host.fetch(url, init);
      // A proxy that compresses marks the tag as weak.
      etag = response.headers.get('etag')?.replace(/^W\//, '');
      return response;
    });
    const entity = await send(this.requestOf(client));
    if (etag === undefined)
      throw new Failure('failed', 'The response has no ETag. Let the proxy pass that header on.');
    return { ...entity, etag };
  }

  /** Writes a line to standard error. */
  note(text: string): void {
    this.host.stderr.write(`${text}\n`);
  }

  /** Reports progress at intervals until the command ends. */
  progress(describe: () => string): void {
    this.progressTimer = setInterval(() => this.note(describe()), PROGRESS_MS);
  }

  /** Returns a function that counts the steps of a loop. A terminal gets the count at intervals. */
  counter(describe: (steps: number) => string): () => void {
    let [steps, shownAt] = [0, performance.now()];
    return () => {
      steps += 1;
      if (!this.host.stderr.isTTY || performance.now() - shownAt < PROGRESS_MS) return;
      shownAt = performance.now();
      this.note(describe(steps));
    };
  }

  /** Makes the reader of a long list or search show its progress, like `counter`. */
  withProgress<Entry>(pageAt: PageReader<Entry>): PageReader<Entry> {
    let found = 0;
    const count = this.counter((pages) => `Found ${found} in ${counted(pages, 'page')} so far…`);
    return async (query) => {
      const page = await pageAt(query);
      found += page.data.length;
      count();
      return page;
    };
  }

  /** Writes lines to standard output, and waits until it has accepted them. */
  print(lines: readonly string[]): Promise<void> {
    return lines.length === 0 ? Promise.resolve() : this.write(`${lines.join('\n')}\n`);
  }

  /** Writes to standard output, and waits until it has accepted the data. */
  write(data: string | Buffer): Promise<void> {
    const { signal } = this;
    return new Promise((resolve, reject) => {
      const abort = () => reject(signal.reason);
      signal.addEventListener('abort', abort);
      this.host.stdout.write(data, (error) => {
        signal.removeEventListener('abort', abort);
        if (error) reject(error);
        else resolve();
      });
    });
  }

  /** Prints a result: the value with `--json`, otherwise the text. */
  show(value: unknown, text: string): Promise<void> {
    return this.print([this.json ? stringify(value) : text]);
  }

  /** Prints all pages of a list. */
  async list<Entry>(pageAt: PageReader<Entry>, rowOf: (entry: Entry) => object): Promise<void> {
    const rows: object[] = [];
    for await (const data of pagesOf(this.withProgress(pageAt)))
      if (this.json) await this.print(data.map((entry) => stringify(entry)));
      else rows.push(...data.map(rowOf));
    if (!this.json) await this.print([rows.length === 0 ? 'There are none.' : table(rows)]);
  }

  /** Ends its timers. */
  close(): void {
    clearInterval(this.progressTimer);
    this.patience.stop();
  }

  private requestOf(client: Millrace): Millrace['request'] {
    return (method, path, options) =>
      client.request(method, path, { ...options, signal: this.signal });
  }

  private clientOn(fetch: Host['fetch']): Millrace {
    return new Millrace({
      url: this.url,
      apiKey: this.apiKey,
      onRetry: (retry) => this.patience.onRetry(retry),
      fetch: (url, init) => this.patience.watch(fetch(url, init)),
    });
  }
}
