import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Ctx, Payload } from '@nestjs/microservices';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';

import { LogModule } from '#kafka/client/log.module.js';
import {
  contractsIn,
  type EventContract,
  type RequestContract,
} from '#kafka/contracts/contract.js';
import { webhookEndpointDisabled } from '#kafka/contracts/webhook-endpoints.contracts.js';
import * as contracts from '#kafka/contracts/webhooks.contracts.js';
import { connectTransports, startTransports } from '#kafka/transport/connect-transports.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import type { MessageContext } from '#kafka/transport/server/message-context.js';
import { StateTablesModule } from '#kafka/transport/state/state-tables.module.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { CommonModule } from '#lib/common.module.js';
import { ConfigurationModule } from '#lib/config/configuration.module.js';
import type { AppSettings } from '#lib/config/settings.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { configureHttp } from '#lib/http/configure-http.js';
import { httpAdapter } from '#lib/http/http-adapter.js';

type Answer = (question: never, patienceMs: number) => unknown;
type AnyRequest = RequestContract<unknown, unknown>;

/** The responses of a simulated module, and the requests that it received. */
class Script {
  readonly answers = new Map<string, Answer>();
  readonly asked: { readonly contract: string; readonly question: unknown }[] = [];

  answer(contract: string, question: unknown, patienceMs: number): unknown {
    this.asked.push({ contract, question });
    const answer = this.answers.get(contract);
    if (answer === undefined) throw new Error(`the test defines no response to ${contract}`);
    return answer(question as never, patienceMs);
  }
}

/** A controller that handles every request to the module webhooks. */
function controllerOf(script: Script) {
  class PlayedHandlers {}
  const requests = contractsIn(contracts).map(([, contract]) => contract as AnyRequest);
  for (const contract of requests) {
    const value = (question: unknown, { deadline }: MessageContext) =>
      script.answer(contract.name, question, (deadline ?? 0) - Date.now());
    const descriptor = { value, writable: true, configurable: true };
    Object.defineProperty(PlayedHandlers.prototype, contract.name, descriptor);
    Payload()(PlayedHandlers.prototype, contract.name, 0);
    Ctx()(PlayedHandlers.prototype, contract.name, 1);
    HandlesRequest(contract)(PlayedHandlers.prototype, contract.name, descriptor);
  }
  Controller()(PlayedHandlers);
  return PlayedHandlers;
}

/** A process that replaces the module webhooks over the real transport, with set responses. */
export class PlayedWebhooks {
  private constructor(
    private readonly app: NestFastifyApplication,
    private readonly script: Script,
  ) {}

  static async start(settings: AppSettings): Promise<PlayedWebhooks> {
    const script = new Script();
    class Played {}
    Module({
      imports: [
        ConfigurationModule.forRoot(settings),
        CommonModule,
        LogModule,
        StateTablesModule.forRoot(),
        DatabaseModule.forModule({
          module: 'webhooks',
          entities: [],
          migrations: [CreateTransport1798588800001],
        }),
        TransportModule.forModule({ module: 'webhooks' }),
      ],
      controllers: [controllerOf(script)],
    })(Played);
    const app = await NestFactory.create<NestFastifyApplication>(Played, httpAdapter(), {
      logger: false,
      abortOnError: false,
    });
    configureHttp(app);
    connectTransports(app);
    await app.init();
    await startTransports(app);
    return new PlayedWebhooks(app, script);
  }

  /**
   * Sets the response to a request; a thrown error is a response too. `patienceMs` is how long the
   * sender still waits.
   */
  answers<Request, Reply>(
    contract: RequestContract<Request, Reply>,
    answer: (question: Request, patienceMs: number) => Reply,
  ): void {
    this.script.answers.set(contract.name, answer as Answer);
  }

  /** All requests of a contract, oldest first. */
  asked<Request, Reply>(contract: RequestContract<Request, Reply>): readonly Request[] {
    const questions = this.script.asked.filter((each) => each.contract === contract.name);
    return questions.map(({ question }) => question as Request);
  }

  /** Reports that an endpoint is gone. */
  async disable(subscriptionUid: string): Promise<void> {
    const at = new Date().toISOString();
    await this.announce(webhookEndpointDisabled, { subscriptionUid, reason: 'gone', at });
  }

  /** Publishes an event about a subscription. */
  async announce<Payload extends { readonly subscriptionUid: string }>(
    contract: EventContract<Payload>,
    payload: Payload,
  ): Promise<void> {
    const unitOfWork = this.app.get<UnitOfWork>(unitOfWorkOf('webhooks'), { strict: false });
    await unitOfWork.run((tx) => {
      tx.publishEvent(contract, payload.subscriptionUid, payload);
      return Promise.resolve();
    });
  }

  stop(): Promise<void> {
    return this.app.close();
  }
}
