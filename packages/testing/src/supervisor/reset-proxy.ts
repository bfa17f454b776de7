import { once } from 'node:events';
import {
  createServer,
  request as send,
  type ClientRequest,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ROUTE = /^\/v1\/(?:queues|streams|subscriptions(?=.*\/compare$))\/([^/]+)\/(\w+)/;
const SETTLING = ['ack', 'nack', 'reject', 'release'];
const READING = ['receive', 'events'];
/** A worker makes these calls before it creates its queue, and until that is ready. */
const CHECKING = ['compare', 'peek'];
/** A test often ends while a handler runs. A reset gives it this long to publish and finish. */
const GRACE_MS = 1_000;
/** A worker that has found its queue missing gets this long to create and read it. */
const CREATION_MS = 5_000;
/** A Kafka consumer sends a heartbeat each second. After this silence, it has stopped. */
const SILENCE_MS = 3_000;

/** A request that has no complete response yet. */
interface Call {
  /** The queue or stream, and the last part of the path. Both are empty for other routes. */
  readonly id: string;
  readonly verb: string;
  readonly response: ServerResponse;
  upstream?: ClientRequest;
  /** The receipts that it gives a result. */
  receipts?: string[];
}

function callOf({ url, headers }: IncomingMessage, response: ServerResponse): Call {
  const [, id = '', verb = ''] = ROUTE.exec(url!) ?? [];
  const isOfSqs = headers['x-amz-target'] === 'AmazonSQS.ReceiveMessage';
  return { id, verb: isOfSqs ? 'receive' : verb, response };
}

/** As under `millrace dev`, a service may adopt any topic but another program's internal one. */
const withAdoption = (path: string): string =>
  /^\/v1\/topics\/[^_][^/?]*\?/.test(path) ? path.replace(/(?<=[?&])adopt=false(&|$)/, '') : path;

/**
 * The address that tests use. It hides a reset from running workers and readers, which would end
 * at the 404 of their subscription, or at its refusal of their cursor.
 */
export class ResetProxy {
  /** The uids of the subscriptions that a reset has deleted. A cursor contains the uid. */
  readonly deleted: string[] = [];
  private readonly open = new Set<Call>();
  /** The queue of each receipt without a result. A stream without a commit is its own key. */
  private readonly busy = new Map<string, string>();
  /** When a check last missed a queue. */
  private readonly missedAt = new Map<string, number>();
  /** The queues of workers that have several. Such a worker leaves a queue alone until its turn. */
  private readonly watched = new Set<string>();
  /** When a queue's Kafka consumer last sent a heartbeat. While healthy, it sends nothing else. */
  private readonly beatAt = new Map<string, number>();
  private isInGrace = false;
  private held: Promise<unknown> | undefined;

  constructor(private readonly target: string) {}

  /** @returns its URL */
  async listen(): Promise<string> {
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      const call = callOf(request, response);
      this.open.add(call);
      response.once('close', () => this.open.delete(call));
      // The caller sees a broken connection, as it would without the proxy.
      this.forward(request, call).catch(() => response.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** The queues that a worker may be creating. A test cannot await that part of `work`. */
  comingQueues(): string[] {
    const missed = [...this.missedAt].filter(([, at]) => performance.now() < at + CREATION_MS);
    return [...missed.map(([id]) => id), ...this.calls(...CHECKING).map(({ id }) => id)];
  }

  /**
   * Ends the open reads, and lets new requests wait until the work is done.
   * @param work can ask whether somebody goes on reading a queue or a stream
   */
  async hold(work: (isRead: (id: string) => boolean) => Promise<void>): Promise<void> {
    while (this.held) await this.held;
    const working = this.endReads().then((ids) => {
      const isRead = (id: string) =>
        ids.includes(id) || this.calls(...READING).some((call) => call.id === id);
      return work((id) => {
        if (![...this.watched].some(isRead)) this.watched.clear();
        return isRead(id) || this.watched.has(id);
      });
    });
    this.held = Promise.allSettled([working]).then(() => (this.held = undefined));
    await working;
  }

  /** @returns the ids of the streams and queues whose reader will come back only later */
  private async endReads(): Promise<string[]> {
    const streams = this.calls('events');
    for (const { response } of streams) response.destroy();
    for (const call of this.calls('receive')) this.endPoll(call);
    const began = performance.now();
    const graceEndsAt = began + GRACE_MS;
    const mayBeat = (at: number) => at < began && performance.now() < at + SILENCE_MS;
    const isSaving = () => this.calls('commit', ...SETTLING).some(({ upstream }) => upstream);
    this.isInGrace = true;
    while (isSaving() || (this.busy.size > 0 && performance.now() < graceEndsAt)) await sleep(2);
    while (this.beatAt.values().some(mayBeat)) await sleep(2);
    this.isInGrace = false;
    const ids = [...this.busy.values(), ...this.comingQueues(), ...streams.map(({ id }) => id)];
    this.busy.clear();
    return [...ids, ...this.beatAt.keys().filter((id) => this.beatAt.get(id)! >= began)];
  }

  /** A running worker asks again at once. It repeats the poll's acks, and the reset waits for them. */
  private endPoll({ id, response, upstream, receipts = [] }: Call): void {
    if (response.headersSent) return;
    for (const receipt of receipts) this.busy.set(receipt, id);
    response.setHeader('content-type', 'application/json').end('{"messages":[]}');
    upstream?.destroy();
  }

  private calls(...verbs: string[]): Call[] {
    return [...this.open].filter(({ verb }) => verbs.includes(verb));
  }

  private async forward(request: IncomingMessage, call: Call): Promise<void> {
    const { method, headers } = request;
    const path = method === 'PUT' ? withAdoption(request.url!) : request.url;
    const { id, verb, response } = call;
    if (verb === 'heartbeat') this.beatAt.set(id, performance.now());
    const isSettling = SETTLING.includes(verb);
    const hasResults = isSettling || verb === 'receive' || verb === 'commit';
    const body = hasResults ? await buffer(request) : undefined;
    if (response.headersSent) return;
    if (body) this.busy.delete(id);
    call.receipts = `${body ?? ''}`.split('"').filter((text) => this.busy.delete(text));
    if (verb === 'receive') this.noteReceive(call, body!);
    if (verb === 'receive' && this.isInGrace && call.receipts.length > 0) this.endPoll(call);
    // If a handler's publish waited, its event would arrive in the next test.
    const passes = isSettling || (this.isInGrace && !READING.includes(verb));
    if (!passes) while (this.held) await this.held;
    if (response.destroyed || response.headersSent) return;
    if (verb === 'commit' && this.isOutdated(body)) return void response.writeHead(204).end();
    if (this.isOutdated(headers['last-event-id'])) delete headers['last-event-id'];
    const upstream = send(this.target, { method, path, headers }, (answer) => {
      response.writeHead(answer.statusCode!, answer.headers).flushHeaders();
      if (id) this.observe(call, answer);
      // After an error, `pipeline` has closed both connections.
      pipeline(answer, response, () => {});
    });
    call.upstream = upstream.on('error', () => response.headersSent || response.destroy());
    response.once('close', () => response.writableFinished || upstream.destroy());
    if (body) upstream.end(body);
    else request.pipe(upstream);
  }

  private noteReceive({ id, response }: Call, body: Buffer): void {
    this.missedAt.delete(id);
    if (!body.includes('{"max":0,') || body.includes('"prefetch":')) return;
    this.watched.add(id);
    // A worker that stops cancels this request.
    response.once('close', () => response.writableEnded || this.watched.delete(id));
  }

  /** Notes the work that a response gives to a worker or a reader. */
  private observe({ id, verb }: Call, answer: IncomingMessage): void {
    if (CHECKING.includes(verb) && answer.statusCode === 404)
      this.missedAt.set(id, performance.now());
    if (verb === 'events')
      answer.on('data', (part) => part.includes('"specversion"') && this.busy.set(id, id));
    if (verb !== 'receive' || answer.statusCode !== 200) return;
    const parts: Buffer[] = [];
    answer.on('data', (part) => parts.push(part));
    answer.on('end', () => {
      const body = Buffer.concat(parts);
      // A binary response has the length of its JSON, then the JSON, and then the payloads.
      const isJson = answer.headers['content-type']?.includes('json');
      const json = isJson ? body : body.subarray(4, 4 + body.readUInt32BE());
      for (const { receipt } of JSON.parse(json.toString()).messages) this.busy.set(receipt, id);
    });
  }

  private isOutdated(cursor?: Buffer | string | string[]): boolean {
    return cursor !== undefined && this.deleted.some((uid) => cursor.includes(uid));
  }
}
