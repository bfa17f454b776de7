import {
  Injectable,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
  type OnModuleInit,
} from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance } from 'fastify';
import { map, type Observable } from 'rxjs';

import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import type { Principal } from '../principal.js';
import { maskJson, type HiddenPart } from './masks.js';

const masksOfCalls = new WeakMap<object, (json: string) => string>();

/** Has the response to a call (a Fastify request or a Kafka message's context) masked. */
export function maskResponse(
  call: object,
  principal: Principal,
  parts: readonly HiddenPart[],
): void {
  masksOfCalls.set(call, (json) => maskJson(json, principal, parts));
}

/**
 * Masks REST responses as they are sent, which includes those that a handler writes as text. A body
 * that is no JSON fails the request. A hijacked response passes no hook, so its handler must check.
 */
@Injectable()
export class ResponseMasks implements OnModuleInit {
  constructor(private readonly host: HttpAdapterHost) {}

  onModuleInit(): void {
    const server = this.host.httpAdapter.getInstance() as FastifyInstance;
    server.addHook('onSend', (request, reply, body, done) => {
      const mask = masksOfCalls.get(request);
      const isExempt = reply.statusCode >= 400 || reply.statusCode === 204;
      done(null, mask === undefined || isExempt ? body : mask(String(body)));
    });
  }
}

/** Masks the replies to Kafka commands. */
export class ReplyMasks implements NestInterceptor {
  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    if (context.getType() === 'http') return next.handle();
    const mask = masksOfCalls.get(context.switchToRpc().getContext<object>());
    if (mask === undefined) return next.handle();
    return next
      .handle()
      .pipe(map((reply: unknown) => parseKeepingDigits(mask(JSON.stringify(reply)))));
  }
}
