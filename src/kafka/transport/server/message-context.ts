import { BaseRpcContext } from '@nestjs/microservices';
import type { EntityManager } from 'typeorm';
import type { UnitOfWorkTransaction } from '../outbox/transaction.js';

/** Properties of a message for its handler. */
export interface MessageInfo {
  /** The contract's name, without the installation's prefix. */
  readonly contract: string;
  /** All headers as text, not parsed. */
  readonly headers: Readonly<Record<string, string>>;
  /** The number of the attempt, from 1. Always 1 for requests. */
  readonly attempt: number;
  /** Unix milliseconds after which nobody waits for the reply. */
  readonly deadline?: number;
  /** Identifies the record of a request, also when Kafka returns it again. */
  readonly recordId?: () => string;
  /** `Bearer …` of a public command. */
  readonly authorization?: string;
  /** The uid of the key for which a module has signed a public command. */
  readonly onBehalfOf?: string | undefined;
  /** The bytes that a request has beside its JSON. */
  readonly attachment?: Buffer | undefined;
  readonly transaction?: UnitOfWorkTransaction;
  readonly replied?: Promise<boolean>;
  readonly moving?: AbortSignal | undefined;
  /** See `MessageContext.markStarted`. */
  readonly markStarted?: () => Promise<void>;
}

/** The `@Ctx()` of a Kafka handler. Guards get it from `switchToRpc().getContext()`. */
export class MessageContext extends BaseRpcContext<[MessageInfo]> {
  constructor(private readonly info: MessageInfo) {
    super([info]);
  }

  get headers(): Readonly<Record<string, string>> {
    return this.info.headers;
  }
  get attempt(): number {
    return this.info.attempt;
  }
  /** Unix milliseconds; undefined for events. */
  get deadline(): number | undefined {
    return this.info.deadline;
  }
  /** Undefined for events. */
  get recordId(): string | undefined {
    return this.info.recordId?.();
  }
  get authorization(): string | undefined {
    return this.info.authorization;
  }
  get onBehalfOf(): string | undefined {
    return this.info.onBehalfOf;
  }
  /** Empty if the request has none. */
  get attachment(): Buffer {
    return this.info.attachment ?? Buffer.alloc(0);
  }

  /** Whether the result of a request may have been sent. Never await it in the handler: it resolves later. */
  get replied(): Promise<boolean> {
    return this.info.replied ?? Promise.resolve(false);
  }

  /** Aborts when a command's partition moves. The move waits for the handler, so a poll must end. */
  get moving(): AbortSignal | undefined {
    return this.info.moving;
  }

  /** Notes that a request has begun. @throws CommandRepeated, DatabaseUnavailable */
  async markStarted(): Promise<void> {
    await this.info.markStarted?.();
  }

  /** False for a request, and for the first attempt of an `unordered` event. */
  get hasTransaction(): boolean {
    return this.info.transaction !== undefined;
  }

  /**
   * The transaction with the event's inbox row: it marks the event as handled together with
   * everything that the handler writes and publishes. Only events have one.
   */
  get transaction(): UnitOfWorkTransaction {
    if (this.info.transaction === undefined) {
      throw new Error(`This message of ${this.info.contract} has no transaction of its own`);
    }
    return this.info.transaction;
  }

  /** TypeORM's manager of `transaction`. */
  get manager(): EntityManager {
    return this.transaction.manager;
  }
}
