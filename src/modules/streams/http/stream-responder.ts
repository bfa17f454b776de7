import { Inject, Injectable, Logger } from '@nestjs/common';
import type { FastifyReply } from 'fastify';

import { principalOfCall } from '#kits/auth/current-principal.decorator.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { Reader } from '../reading/reader.js';
import { Readers } from '../reading/readers.js';
import { STREAM_LIMITS, type StreamLimits } from '../reading/stream-limits.js';
import type { TopicReader } from '../reading/topic-reader.js';
import { serveStream } from './stream-connection.js';
import { ndjson, serverSentEvents } from './stream-format.js';
import { UnresponsiveClients } from './unresponsive-clients.js';

/** Answers requests with streams. */
@Injectable()
export class StreamResponder {
  private readonly logger = new Logger('StreamResponder');

  constructor(
    private readonly readers: Readers,
    private readonly unresponsiveClients: UnresponsiveClients,
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Sends a reader's items until it, the connection or the session ends, and then stops the reader.
   * @param name of the subscription or topic, for the log
   */
  async respond(
    reply: FastifyReply,
    kind: 'sse' | 'ndjson',
    reader: Reader | TopicReader,
    name: string,
  ): Promise<void> {
    reply.hijack();
    this.unresponsiveClients.watch(reply.request.socket);
    const until = principalOfCall(reply.request)?.sessionExpiresAt;
    const expiry =
      until &&
      setTimeout(() => reader.end('expired'), until.getTime() - this.clock.now().getTime());
    try {
      await serveStream(reply.raw, reader, kind === 'sse' ? serverSentEvents : ndjson, this.limits);
    } catch (error) {
      // The response has started, so closing the connection is the only way to report the error.
      this.logger.error(`Stream ${name} failed`, error instanceof Error ? error.stack : error);
      reply.raw.destroy();
    } finally {
      clearTimeout(expiry);
      await this.readers.stop(reader);
    }
  }
}
