import { Logger, type INestApplication } from '@nestjs/common';
import type { FastifyInstance } from 'fastify';

import { HttpMetrics } from '#lib/metrics/http-metrics.js';
import { OpenApiDocument } from '#lib/openapi/openapi-document.js';
import { Quotas } from '#lib/quota/quotas.js';
import { AcceptQueue } from './accept-queue.js';
import { UndeclaredInputGuard } from './undeclared-input.guard.js';

/**
 * Logs each request at debug level, without its query and headers, because they may contain
 * secrets.
 */
function logRequests(server: FastifyInstance): void {
  const logger = new Logger('Http');
  server.addHook('onResponse', (request, reply, done) => {
    logger.debug({
      requestId: request.id,
      method: request.method,
      path: request.url.split('?', 1)[0],
      status: reply.statusCode,
      ms: Math.round(reply.elapsedTime * 10) / 10,
      message: 'Request finished',
    });
    done();
  });
}

/** Routes for operators and tools, without the version prefix. */
const UNVERSIONED = ['/', 'livez', 'readyz', 'metrics', 'openapi.json', 'asyncapi.json'];

/**
 * Configures an application with CommonModule. Call it before `init` or `listen`.
 * @param logsRequests whether to log each request, which costs time on hot paths
 */
export function configureHttp(app: INestApplication, logsRequests = false): void {
  const server = app.getHttpAdapter().getInstance() as FastifyInstance;
  app.setGlobalPrefix('v1', { exclude: UNVERSIONED });
  // It follows the guards of modules, so a caller without a valid key learns nothing about fields.
  app.useGlobalGuards(new UndeclaredInputGuard());
  app.get(Quotas).limitConnections(server.server);
  const accepts = app.get(AcceptQueue);
  accepts.attach(server.server);
  server.addHook('onRequest', (request, _reply, done) => accepts.admit(request.raw, done));
  app.get(HttpMetrics).attach(server);
  app.get(OpenApiDocument).attach(app);
  if (logsRequests) logRequests(server);
}
