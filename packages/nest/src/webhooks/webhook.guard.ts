import { MillraceError, withCause } from '@millrace/client';
import { MAX_BYTES, rawBody, verifyWebhook, type WebhookMessage } from '@millrace/client/webhooks';
import {
  createParamDecorator,
  HttpException,
  Inject,
  Injectable,
  SetMetadata,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type CanActivate,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { Reflector } from '@nestjs/core';
import type { IncomingMessage } from 'node:http';
import { from, lastValueFrom, type Observable } from 'rxjs';

import { misconfigured } from '../errors.js';
import { Marks } from '../marks.js';
import { OPTIONS, type MillraceModuleOptions } from '../options.js';

/** A request of Express, or one of Fastify, which has Node's request in `raw`. */
type HttpRequest = IncomingMessage & { rawBody?: Uint8Array; raw?: IncomingMessage };

/** The metadata of a guarded route. */
export const WEBHOOK_NAME = 'millrace:webhook';
const NOT_MARKED = "Put @VerifyWebhook('name') on this route.";

const verified = new WeakMap<HttpRequest, WebhookMessage[]>();

export const webhookMarks = new Marks<string>();

/** Checks the signature and age of a webhook's request. `@VerifyWebhook` applies it. */
@Injectable()
export class WebhookGuard implements CanActivate {
  constructor(
    @Inject(OPTIONS) private readonly options: MillraceModuleOptions,
    @Inject(Reflector) private readonly reflector: Reflector,
  ) {}

  /** @throws HttpException 401 unless Millrace has signed the request; 400, 413, 415 */
  async canActivate(context: ExecutionContext): Promise<boolean> {
    const name = this.reflector.get<string | undefined>(WEBHOOK_NAME, context.getHandler());
    const settings = name === undefined ? undefined : this.options.webhooks?.[name];
    if (settings === undefined) throw misconfigured(NOT_MARKED);
    const request = context.switchToHttp().getRequest<HttpRequest>();
    try {
      const body = request.rawBody ?? (await rawBody(request.raw ?? request, MAX_BYTES));
      verified.set(request, verifyWebhook(settings.secret, body, request.headers, settings));
      return true;
    } catch (error) {
      if (!(error instanceof MillraceError && error.status)) throw error;
      const { status: statusCode, code, message } = error;
      throw new HttpException({ statusCode, code, message }, statusCode, { cause: error });
    }
  }
}

/** Makes a request's message the cause of the route's events. A batch has no single cause. */
@Injectable()
class CauseInterceptor implements NestInterceptor {
  constructor(@Inject(OPTIONS) private readonly options: MillraceModuleOptions) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const messages = verified.get(context.switchToHttp().getRequest());
    if (this.options.correlation === false || messages?.length !== 1) return next.handle();
    return from(withCause(messages[0]!, () => lastValueFrom(next.handle())));
  }
}

/**
 * Lets only Millrace's signed requests reach a route, on Express and Fastify.
 * @param name a key of the module's option `webhooks`
 */
export const VerifyWebhook =
  (name: string): MethodDecorator =>
  (prototype, method, descriptor) => {
    webhookMarks.add(prototype, method, name);
    SetMetadata(WEBHOOK_NAME, name)(prototype, method, descriptor);
    UseGuards(WebhookGuard)(prototype, method, descriptor);
    UseInterceptors(CauseInterceptor)(prototype, method, descriptor);
  };

/** Gives a route its verified `WebhookMessage[]`: one message, or those of a batch. */
export const WebhookMessages: () => ParameterDecorator = createParamDecorator(
  (_: unknown, context: ExecutionContext) => {
    const messages = verified.get(context.switchToHttp().getRequest());
    if (messages === undefined) throw misconfigured(NOT_MARKED);
    return messages;
  },
);
