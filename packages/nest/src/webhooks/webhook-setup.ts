import { keepBodies, MAX_BYTES, requireSecrets } from '@millrace/client/webhooks';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import type { FastifyInstance } from 'fastify';

import { misconfigured } from '../errors.js';
import { OPTIONS, type MillraceModuleOptions } from '../options.js';
import { WEBHOOK_NAME, webhookMarks } from './webhook.guard.js';

const CLOUD_EVENTS = ['application/cloudevents+json', 'application/cloudevents-batch+json'];

/** Checks the secrets at the start, and lets CloudEvents and batches reach the guard. */
@Injectable()
export class WebhookSetup implements OnModuleInit {
  constructor(
    @Inject(OPTIONS) private readonly options: MillraceModuleOptions,
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(HttpAdapterHost) private readonly host: HttpAdapterHost,
  ) {}

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID if a route has no valid secret, or has lost its guard */
  onModuleInit(): void {
    const routes = webhookMarks.findIn(this.modules);
    for (const { instance, method, name, mark } of routes) {
      // Nest keeps guards on the function. A decorator or a subclass may have replaced it.
      if (!Reflect.hasMetadata(WEBHOOK_NAME, Reflect.get(instance, method)))
        throw misconfigured(`${name} has lost its guard. Put @VerifyWebhook above its decorators.`);
      const { secret, allowBinary: _, ...others } = this.options.webhooks?.[mark] ?? {};
      const [unknown] = Object.keys(others);
      if (unknown)
        throw misconfigured(`webhooks.${mark} takes secret and allowBinary, not "${unknown}".`);
      try {
        requireSecrets(secret);
      } catch (error) {
        const advice = (error as Error).message;
        throw misconfigured(`${name} needs MillraceModule's webhooks.${mark}.secret. ${advice}`);
      }
    }
    if (routes.length === 0) return;
    keepBodies(MAX_BYTES);
    if (this.host.httpAdapter?.getType() === 'fastify') this.passCloudEvents();
  }

  /** Fastify refuses a type without a parser. This one leaves the body unread, as Express does. */
  private passCloudEvents(): void {
    const fastify = this.host.httpAdapter.getInstance<FastifyInstance>();
    for (const type of CLOUD_EVENTS.filter((each) => !fastify.hasContentTypeParser(each)))
      fastify.addContentTypeParser(type, (_request, _body, done) => done(null));
  }
}
