import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import type { ServerResponse } from 'node:http';

/** A signal that aborts if the client disconnects before its response is complete. */
export function goneSignalOf(response: ServerResponse): AbortSignal {
  const gone = new AbortController();
  if (response.destroyed) gone.abort();
  response.once('close', () => {
    if (!response.writableFinished) gone.abort();
  });
  return gone.signal;
}

/** A handler's parameter with the `goneSignalOf` its response. */
export const ClientGone = createParamDecorator((_: unknown, context: ExecutionContext) =>
  goneSignalOf(context.switchToHttp().getResponse<FastifyReply>().raw),
);
