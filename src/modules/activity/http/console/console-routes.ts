import { Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { setTimeout as pause } from 'node:timers/promises';

import { sendProblem } from '#common/http/problem.js';
import { RouteNotFound } from '#common/http/request-errors.js';
import { ConsoleFiles } from './console-files.js';

const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
];

/** Headers of everything below /console: no inline code, no other hosts, no framing. */
const SECURITY_HEADERS = {
  'content-security-policy': POLICY.join('; '),
  'cross-origin-resource-policy': 'same-origin',
  // Not `no-referrer`: over plain HTTP, only Referer proves that a read comes from the console.
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
};

/** How long a request waits for the build that follows the first start. */
const BUILD_WAIT_MS = 10_000;
const POLL_MS = 100;

const NOT_BUILT_YET = `The console is not built yet. This page reloads by itself.

"npm start" builds the console in the background, and prints the reason if that fails.
After any other start, run: npm run build:console
`;

const CANNOT_BE_BUILT = `The console is not built, because the development dependencies are missing.
The API works without it.

To build the console, run: npm ci --include=dev && npm run build:console
`;

interface ConsoleRoute {
  readonly Params: { readonly '*'?: string };
}

/** Serves /console. Its files contain no data of the installation, so they need no key. */
@Injectable()
export class ConsoleRoutes implements OnModuleInit, OnModuleDestroy {
  private draining = false;

  constructor(
    private readonly host: HttpAdapterHost,
    private readonly files: ConsoleFiles,
  ) {}

  /** Registers directly on Fastify, because these routes are not part of the REST API. */
  onModuleInit(): void {
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    for (const path of ['/console', '/console/*'])
      server.get<ConsoleRoute>(path, (request, reply) => this.serve(request, reply));
  }

  onModuleDestroy(): void {
    this.draining = true;
  }

  /** Each path that is no file is a view of the one page, also with a dot, as in a topic's name. */
  private async serve(
    request: FastifyRequest<ConsoleRoute>,
    reply: FastifyReply,
  ): Promise<FastifyReply> {
    reply.headers(SECURITY_HEADERS);
    const name = request.params['*'] ?? '';
    const named = await this.files.read(name, request.raw);
    if (!named && name.startsWith('assets/')) return sendProblem(reply, new RouteNotFound());
    const file = named ?? (await this.page(request));
    if (file) return reply.code(file.statusCode).headers(file.headers).send(file.stream);
    return reply
      .code(503)
      .headers({ 'cache-control': 'no-store', refresh: '3' })
      .send(this.files.canBeBuilt ? NOT_BUILT_YET : CANNOT_BE_BUILT);
  }

  private async page({ raw }: FastifyRequest): ReturnType<ConsoleFiles['read']> {
    for (let waitedMs = 0; waitedMs < BUILD_WAIT_MS; waitedMs += POLL_MS) {
      const page = await this.files.read('index.html', raw);
      if (page || this.draining || !this.files.canBeBuilt) return page;
      await pause(POLL_MS);
    }
    return undefined;
  }
}
