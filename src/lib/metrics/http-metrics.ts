import { Injectable } from '@nestjs/common';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { Histogram } from 'prom-client';

import { MetricsRegistry } from './metrics-registry.js';

interface Timer {
  observe(seconds: number): void;
}

type Timers = Map<number, Timer>;

/** Measures HTTP requests by route pattern, because the number of URLs is unlimited. */
@Injectable()
export class HttpMetrics {
  private readonly duration: Histogram<'method' | 'route' | 'status'>;

  constructor(registry: MetricsRegistry) {
    this.duration = new Histogram({
      name: 'millrace_http_request_duration_seconds',
      help: 'Time from the request headers to the end of the response.',
      labelNames: ['method', 'route', 'status'],
      buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2.5, 10],
      registers: [registry],
    });
  }

  /** Adds hooks to a server. Call it before the server has routes. */
  attach(server: FastifyInstance): void {
    // One hook per route: in a shared hook, Fastify would create the route's options for each
    // request.
    server.addHook('onRoute', (route) => {
      const observe = this.observerOf(new Map(), route.url);
      route.onResponse = [observe, ...[route.onResponse ?? []].flat()];
    });
    const observeMiss = this.observerOf(new Map(), 'none', 'any');
    server.addHook('onResponse', (request, reply, done) => {
      if (request.is404) observeMiss(request, reply, done);
      else done();
    });
  }

  private observerOf(methods: Map<string, Timers>, route: string, anyMethod?: string) {
    return ({ method }: FastifyRequest, reply: FastifyReply, done: () => void): void => {
      const shown = anyMethod ?? method;
      const timers = methods.getOrInsertComputed(shown, () => new Map());
      const timer = timers.getOrInsertComputed(reply.statusCode, () =>
        this.duration.labels(shown, route, String(reply.statusCode)),
      );
      timer.observe(reply.elapsedTime / 1000);
      done();
    };
  }
}
