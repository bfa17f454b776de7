import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { setTimeout as pause } from 'node:timers/promises';

import { portalConfig } from '#lib/config/portal.config.js';
import { sendProblem } from '#lib/http/problem.js';
import { RouteNotFound } from '#lib/http/request-errors.js';
import { ConsoleFiles } from './console-files.js';

/** No inline code, and no code from other hosts. */
const policy = (images: string, ancestors: string): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    `img-src ${images}`,
    "font-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    `frame-ancestors ${ancestors}`,
  ].join('; ');

/** A page with its files. */
interface Site {
  readonly path: string;
  /** Below web/dist. */
  readonly folder: string;
  /** Of everything below its path. */
  readonly headers: Readonly<Record<string, string>>;
  /** Its readers see this text while it is not built. Default: advice for the operator. */
  readonly notBuilt?: string;
}

const CONSOLE: Site = {
  path: '/console',
  folder: '',
  headers: {
    'content-security-policy': policy("'self'", "'none'"),
    'cross-origin-resource-policy': 'same-origin',
    // Not `no-referrer`: over plain HTTP, only Referer proves that a read comes from the console.
    'referrer-policy': 'same-origin',
    'x-content-type-options': 'nosniff',
    'x-frame-options': 'DENY',
  },
};

/** @param origins whose pages may embed it */
const portalFor = (origins: readonly string[]): Site => ({
  path: '/portal',
  folder: 'portal',
  headers: {
    // The company's logo comes from elsewhere.
    'content-security-policy': policy("'self' https: data:", origins.join(' ') || "'none'"),
    'referrer-policy': 'no-referrer',
    'x-content-type-options': 'nosniff',
  },
  notBuilt: 'This page is not ready yet. It reloads by itself.\n',
});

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

/** Serves /console and /portal. Their files contain no data of the installation, so they need no key. */
@Injectable()
export class ConsoleRoutes implements OnModuleInit, OnModuleDestroy {
  private draining = false;

  constructor(
    private readonly host: HttpAdapterHost,
    private readonly files: ConsoleFiles,
    @Inject(portalConfig.KEY) private readonly portal: ConfigType<typeof portalConfig>,
  ) {}

  /** Registers directly on Fastify, because these routes are not part of the REST API. */
  onModuleInit(): void {
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    for (const site of [CONSOLE, portalFor(this.portal.origins)])
      for (const path of [site.path, `${site.path}/*`])
        server.get<ConsoleRoute>(path, (request, reply) => this.serve(site, request, reply));
  }

  onModuleDestroy(): void {
    this.draining = true;
  }

  /** Each path that is no file is a view of the one page, also with a dot, as in a topic's name. */
  private async serve(
    site: Site,
    request: FastifyRequest<ConsoleRoute>,
    reply: FastifyReply,
  ): Promise<FastifyReply> {
    reply.headers(site.headers);
    const name = request.params['*'] ?? '';
    const named = await this.files.read(site.folder, name, request.raw);
    if (!named && name.startsWith('assets/')) return sendProblem(reply, new RouteNotFound());
    const file = named ?? (await this.page(site, request));
    if (file) return reply.code(file.statusCode).headers(file.headers).send(file.stream);
    return reply
      .code(503)
      .headers({ 'cache-control': 'no-store', refresh: '3' })
      .send(site.notBuilt ?? (this.files.canBeBuilt ? NOT_BUILT_YET : CANNOT_BE_BUILT));
  }

  private async page({ folder }: Site, { raw }: FastifyRequest): ReturnType<ConsoleFiles['read']> {
    for (let waitedMs = 0; waitedMs < BUILD_WAIT_MS; waitedMs += POLL_MS) {
      const page = await this.files.read(folder, 'index.html', raw);
      if (page || this.draining || !this.files.canBeBuilt) return page;
      await pause(POLL_MS);
    }
    return undefined;
  }
}
