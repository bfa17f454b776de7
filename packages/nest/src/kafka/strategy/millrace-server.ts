import { RejectMessage } from '@millrace/client';
import {
  checkOptions,
  jobOf,
  withMillrace,
  type MillraceControl,
  type MillraceStatus,
  type WithMillraceOptions,
} from '@millrace/client/kafka';
import { Logger } from '@nestjs/common';
import { KafkaContext, KafkaHeaders, ServerKafka } from '@nestjs/microservices';
import type { Kafka } from 'kafkajs';

import { requireThat, type NestKafkaOptions } from '../options.js';
import { MillraceContext } from './context.js';
import { optionsOf } from './handler-options.js';
import { linkEmits, ownErrorOf, stopFirst, throwOwnError, watchErrors } from './nest-patches.js';

type Payload = Parameters<ServerKafka['handleMessage']>[0];

/** The options that `MillraceServer` adds to Nest's. A topic's own go beside its handler. */
export type MillraceServerOptions = Omit<WithMillraceOptions, 'forTopic'>;

/**
 * Nest's Kafka server on a client that has been through `withMillrace`. A Millrace queue serves each
 * `@EventPattern` topic: a failed record is retried while other keys go on, and ends as a dead
 * letter. Handlers get what Nest's transport gives them, and `@MessagePattern` stays on Kafka.
 *
 * A subclass of `ServerKafka` can extend this class instead, whichever methods it replaces.
 *
 * @example
 * app.connectMicroservice({ strategy: new MillraceServer(options) });
 */
export class MillraceServer extends ServerKafka {
  // These names are private at run time too, so that they cannot collide with those of a subclass.
  readonly #millraceOptions: MillraceServerOptions;
  #control: MillraceControl | undefined;
  readonly #queuedTopics = new Set<string>();
  /** The records that have reached a handler, by the heartbeat: Nest passes nothing else on. */
  readonly #handled = new WeakSet<object>();

  /**
   * @param options those of Nest's Kafka transport
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  constructor(options: NestKafkaOptions = {}, millraceOptions: MillraceServerOptions = {}) {
    super(options);
    requireThat(!('transport' in options), 'Pass MillraceServer only the inner "options".');
    requireThat(
      !('forTopic' in millraceOptions),
      "Put a topic's options beside its handler: @EventPattern(topic, { millrace: { … } }).",
    );
    checkOptions(millraceOptions, 'MillraceServer');
    this.#millraceOptions = millraceOptions;
    // A subclass often replaces these without calling `super`, so they are wrapped on the instance.
    const { createClient, bindEvents, handleEvent } = this;
    this.createClient = (() => {
      const client: unknown = createClient.call(this);
      // Before Nest 11, it is no promise.
      return client instanceof Promise
        ? client.then((kafka) => this.#wrap(kafka))
        : this.#wrap(client as Kafka);
    }) as ServerKafka['createClient'];
    this.bindEvents = (consumer) => this.#start(() => bindEvents.call(this, consumer));
    this.handleEvent = (pattern, packet, context) =>
      this.#handleEvent(pattern, context as KafkaContext, (own) =>
        handleEvent.call(this, pattern, packet, own),
      );
  }

  /** For a health check: whether Millrace serves each topic. It makes no request. */
  millraceStatus(): MillraceStatus {
    return this.#control?.status() ?? { ok: true, topics: [], withoutQueue: [] };
  }

  /** Nest calls it once, for the function that kafkajs gives each record to. */
  override getMessageHandler(): ReturnType<ServerKafka['getMessageHandler']> {
    const fromKafka = super.getMessageHandler();
    // Nest's own function replaces some errors, and a job should keep the handler's.
    return (payload) => (jobOf(payload) ? this.handleMessage(payload) : fromKafka(payload));
  }

  /** Nest calls it for each record. */
  override async handleMessage(payload: Payload): ReturnType<ServerKafka['handleMessage']> {
    if (!jobOf(payload)) return super.handleMessage(payload);
    const isRequest = KafkaHeaders.CORRELATION_ID in (payload.message.headers ?? {});
    const result: unknown = await super.handleMessage(payload);
    if (this.#handled.delete(payload.heartbeat) || isRequest) return result;
    // Nest only logs a record that it cannot pass on, and the job would look like a success.
    throw new RejectMessage('Nest could not parse the record, or has no handler for its pattern.');
  }

  /** Nest calls `JSON.parse` on each record's pattern. For a topic's name that throws, which is slow. */
  protected override getRouteFromPattern(pattern: string): string {
    return this.#queuedTopics.has(pattern) ? pattern : super.getRouteFromPattern(pattern);
  }

  #wrap(kafka: Kafka): Kafka {
    const wrapped = withMillrace(kafka, {
      logger: new Logger(MillraceServer.name),
      ...this.#millraceOptions,
      forTopic: (topic) => {
        // A subclass may subscribe to topics of its own, and choose handlers by something else.
        const handler = this.getHandlerByPattern(topic);
        const options = handler ? optionsOf(topic, handler) : {};
        if (options) this.#queuedTopics.add(topic);
        return options;
      },
    });
    this.#control = wrapped.millrace;
    return wrapped;
  }

  /** @throws MillraceError if a queue cannot work. Then none starts. */
  async #start(bindEvents: () => Promise<void>): Promise<void> {
    try {
      // A pattern that matches no topic yet would hide a misspelt option.
      for (const [pattern, handler] of this.messageHandlers) optionsOf(String(pattern), handler);
      watchErrors();
      stopFirst(this, async () => this.#control?.drain());
      if (this.#millraceOptions.correlation ?? true) linkEmits();
      await bindEvents();
    } catch (error) {
      // Open connections would keep a process alive that has failed to start.
      await this.close();
      throw error;
    }
  }

  /** Runs for each record that is no request. */
  async #handleEvent(
    pattern: string,
    given: KafkaContext,
    handleEvent: (context: KafkaContext) => Promise<unknown>,
  ): Promise<unknown> {
    // A subclass may have made a context of its own, which must stay as it is.
    const heartbeat = given?.constructor === KafkaContext && given.getHeartbeat();
    if (!heartbeat)
      try {
        return await handleEvent(given);
      } catch (error) {
        const hasQueue = this.millraceStatus().topics.some(({ topic }) => topic === pattern);
        throw hasQueue ? ownErrorOf(given, error) : error;
      }
    const queued = jobOf({ heartbeat });
    if (queued === undefined) return handleEvent(given);
    const handler = this.getHandlerByPattern(pattern);
    if (handler || this.#hasOwnRouting) this.#handled.add(heartbeat);
    const context = new MillraceContext(given, queued);
    try {
      return await handleEvent(context);
    } catch (error) {
      return throwOwnError(error, context, !handler?.next);
    }
  }

  /** Whether a subclass has its own `handleEvent`, which may find a handler where Nest has none. */
  get #hasOwnRouting(): boolean {
    return Object.getPrototypeOf(this).handleEvent !== ServerKafka.prototype.handleEvent;
  }
}
