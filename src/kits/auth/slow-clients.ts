import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance } from 'fastify';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { TaskRunner } from '#lib/async/task-runner.js';
import type { Holder } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import { holderOf } from './holder.js';
import { RequestVerifier } from './request-verifier.js';

const CHECK_EVERY_MS = 1_000;
/** Checks are counted instead of time, so that a pause of this process makes no client slow. */
const SLOW_AT_CHECK = 3;
const WITHOUT_KEY: Holder = ['requests without a valid key'];

const attributed = new WeakMap<IncomingMessage, Holder>();

/** Names the holder of a request that needs no key, so that it does not share with all of those. */
export const attribute = (request: IncomingMessage, holder: Holder): void =>
  void attributed.set(request, holder);

/** A request that has waited for its client. */
interface Lateness {
  checks: number;
  release?: (() => void) | undefined;
}

/** Whether the client has yet to send its body, or to read a complete response. */
const waitsForClient = ({ req, writableEnded, writableFinished }: ServerResponse): boolean =>
  !req.socket.destroyed && (!req.complete || (writableEnded && !writableFinished));

/**
 * Gives each key a share of the connections that wait for a slow client, and closes those beyond it.
 * Requests on which Millrace works never count: their clients would repeat what may have succeeded.
 */
@Injectable()
export class SlowClients implements OnModuleInit {
  /** The response that has each connection. This entry is all that a fast request costs. */
  private readonly current = new Map<Socket, ServerResponse>();
  private readonly late = new Map<ServerResponse, Lateness>();

  constructor(
    private readonly host: HttpAdapterHost,
    private readonly verifier: RequestVerifier,
    private readonly quotas: Quotas,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Checking for slow clients',
      pauseMs: () => CHECK_EVERY_MS,
      run: () => this.check(),
    });
  }

  onModuleInit(): void {
    this.watch((this.host.httpAdapter.getInstance() as FastifyInstance).server);
  }

  /** Notes the requests of a server. A pipelined one gets its connection after the one before. */
  watch(server: Server): void {
    server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      if (response.socket !== null) this.current.set(socket, response);
      else response.once('socket', () => this.current.set(socket, response));
    });
  }

  /** Counts the requests that have become slow, and forgets those that no longer wait. */
  async check(): Promise<void> {
    for (const [response, { release }] of this.late) {
      if (waitsForClient(response)) continue;
      release?.();
      this.late.delete(response);
    }
    const counting: Promise<void>[] = [];
    for (const [socket, response] of this.current) {
      if (waitsForClient(response)) {
        const lateness = this.late.getOrInsert(response, { checks: 0 });
        lateness.checks += 1;
        if (lateness.checks === SLOW_AT_CHECK) counting.push(this.count(response, lateness));
      } else if (socket.destroyed || response.writableFinished) this.current.delete(socket);
    }
    await Promise.all(counting);
  }

  private async count(response: ServerResponse, lateness: Lateness): Promise<void> {
    const { method = '', headers, socket } = response.req;
    const holder =
      attributed.get(response.req) ??
      (await this.verifier.verify({ method, headers }).then(holderOf, () => WITHOUT_KEY));
    if (!waitsForClient(response)) return;
    lateness.release = this.quotas.of('slow_requests').take(holder);
    if (lateness.release === undefined) socket.destroy();
  }
}
