import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';

import { localCertificate, localKey } from '../../support/certificate.js';
import type { Attempt, Moment } from '../checker/check-webhook.js';

/** A delivery that a witness is about to answer. */
export interface Delivery {
  /** Number of its key: `key-1-7` has 7. */
  readonly key: number;
  readonly sequence: number;
  /** 1 for the first attempt of the event at this receiver. */
  readonly attempt: number;
}

/** A witness's reaction to a delivery: a status, after some time, or no response. */
export type Manner = (
  delivery: Delivery,
) => number | 'hang' | { readonly status: number; readonly afterMs: number };

/** Accepts everything. */
export const takes: Manner = () => 200;

export type Scheme = 'http' | 'https';

interface Payload {
  readonly data: { readonly key: string; readonly sequence: number };
}

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

/**
 * Lets this process read what its sockets have received: new connections, their requests, and
 * closed connections. After a delay, all of that arrives in one turn, in any order.
 */
export const takeNotice = async (): Promise<void> => {
  for (let turn = 0; turn < 5; turn += 1) await setImmediate();
};

/** A webhook receiver for events of a Load, which records what the checker needs. */
export class Witness {
  readonly attempts: Attempt[] = [];
  private readonly counts = new Map<string, number>();
  /** The newest request of each connection. */
  private readonly newest = new WeakMap<Socket, Mutable<Attempt>>();
  /** When senders closed their connections. */
  private readonly hangUps = new WeakMap<Socket, Moment>();
  private server: Server | undefined;
  private port = 0;
  private places = 0;

  private constructor(
    private manner: Manner,
    private readonly scheme: Scheme,
  ) {}

  /** @param scheme with `https`, the sender must trust `localCertificate` */
  static async listen(manner: Manner = takes, scheme: Scheme = 'http'): Promise<Witness> {
    const witness = new Witness(manner, scheme);
    await witness.comeBack();
    return witness;
  }

  get url(): string {
    return `${this.scheme}://127.0.0.1:${this.port}/hook`;
  }

  /** Deliveries that were neither answered nor aborted. */
  get open(): number {
    return this.attempts.filter(({ ended }) => ended === undefined).length;
  }

  /** Number of different events that were answered with 2xx. */
  get taken(): number {
    const taken = this.attempts.filter(({ status = 0 }) => status >= 200 && status < 300);
    return new Set(taken.map(({ messageId }) => messageId)).size;
  }

  /** Sets the reaction to later deliveries. */
  behave(manner: Manner): void {
    this.manner = manner;
  }

  /** Closes its port and all connections. */
  async goAway(): Promise<void> {
    const { server } = this;
    if (server === undefined) return;
    this.server = undefined;
    const closed = once(server, 'close');
    server.close();
    server.closeAllConnections();
    await closed;
  }

  /** Listens again on its former port. */
  async comeBack(): Promise<void> {
    const isSecure = this.scheme === 'https';
    const keys = { cert: localCertificate, key: localKey };
    const server: Server = isSecure ? createTlsServer(keys) : createServer();
    server.on('request', (request, response) => {
      // These tests kill senders while they send.
      this.serve(request, response).catch(() => request.socket.destroy());
    });
    server.on(isSecure ? 'secureConnection' : 'connection', (socket: Socket) => {
      const hungUp = (): void => {
        if (this.hangUps.has(socket)) return;
        const moment = this.now();
        this.hangUps.set(socket, moment);
        const last = this.newest.get(socket);
        if (last !== undefined) last.hungUp = moment;
      };
      socket.once('end', hungUp).once('error', hungUp);
    });
    server.listen(this.port, '127.0.0.1');
    await once(server, 'listening');
    this.port = (server.address() as AddressInfo).port;
    this.server = server;
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { data } = (await json(request)) as Payload;
    await takeNotice();
    const messageId = String(request.headers['webhook-id']);
    const attempt = (this.counts.get(messageId) ?? 0) + 1;
    this.counts.set(messageId, attempt);
    const seen: Mutable<Attempt> = {
      messageId,
      ...data,
      path: request.url,
      came: this.now(),
      ended: undefined,
      status: undefined,
    };
    this.attempts.push(seen);
    // After a delay, a request and its end may arrive together: then nobody waits for the response.
    if (this.hangUps.has(request.socket)) {
      seen.ended = this.now();
      return;
    }
    this.newest.set(request.socket, seen);
    response.once('close', () => (seen.ended ??= this.now()));
    const key = Number(data.key.split('-').at(-1));
    const reaction = this.manner({ key, sequence: data.sequence, attempt });
    if (reaction === 'hang') return;
    const { status, afterMs } =
      typeof reaction === 'number' ? { status: reaction, afterMs: 0 } : reaction;
    const answer = (): void => {
      if (seen.ended !== undefined) return;
      seen.status = status;
      seen.ended = this.now();
      response.writeHead(status).end();
    };
    if (afterMs === 0) answer();
    else setTimeout(answer, afterMs);
  }

  private now(): Moment {
    return { place: (this.places += 1), ms: performance.now() };
  }
}
