import { Catch, Logger, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import type { ServerResponse } from 'node:http';
import { throwError, type Observable } from 'rxjs';
import { isError } from '#lib/errors/is-error.js';

import { problemOf, sendProblem, visibleError } from './problem.js';

type HttpResponse = FastifyReply | ServerResponse;

const isReply = (response: HttpResponse): response is FastifyReply => 'raw' in response;

/**
 * Responds to HTTP errors with problem+json and logs internal errors. Passes errors of Kafka
 * messages on to the transport.
 */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  private readonly logger = new Logger('Http');

  /** @returns for a Kafka message: an observable that fails with the error */
  catch(error: unknown, host: ArgumentsHost): void | Observable<never> {
    if (host.getType() !== 'http') return throwError(() => error);
    const response = host.switchToHttp().getResponse<HttpResponse>();
    this.log(error, isReply(response) ? response.request.id : undefined);
    if (isReply(response)) this.reply(response, error);
    else this.end(response, error);
  }

  private log(error: unknown, requestId: string | undefined): void {
    if (visibleError(error).kind !== 'internal') return;
    const stack = isError(error) ? error.stack : undefined;
    this.logger.error({ requestId, message: String(error), stack, cause: causeOf(error) });
  }

  private reply(reply: FastifyReply, error: unknown): void {
    if (!reply.sent && !reply.raw.headersSent) sendProblem(reply, error);
    else if (!reply.raw.writableEnded) reply.raw.destroy();
  }

  /** Middleware has Node's response instead of Fastify's. */
  private end(response: ServerResponse, error: unknown): void {
    if (response.headersSent) {
      response.destroy();
      return;
    }
    const { status, headers, body } = problemOf(error);
    response.writeHead(status, headers).end(JSON.stringify(body));
  }
}

const causeOf = (error: unknown): string | undefined =>
  isError(error) && error.cause !== undefined ? String(error.cause) : undefined;
