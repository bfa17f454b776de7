import { Writer, type API, type Reader } from '@platformatic/kafka';

import { encodingOf, type ApiGrammar } from '@millrace/kafka-protocol/grammar/api-grammar.js';
import type { Decoded, Encodable, Fields } from '@millrace/kafka-protocol/grammar/field.js';
import { decode, encode } from '@millrace/kafka-protocol/grammar/struct.js';
import { LogUnavailable } from '../log.errors.js';
import type { BrokerAddress, Credentials } from './connection-options.js';
import { Session, type Request } from './session.js';

export type { BrokerAddress };

/** An API and the version to use. */
export type ApiVersion<Req extends Fields, Res extends Fields> = readonly [
  api: ApiGrammar<Req, Res>,
  version: number,
];

/** A request that is not sent yet. */
interface Waiting {
  readonly timeoutMs: number;
  readonly sendIn: (session: Session) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * A TCP connection to a broker. It connects at the first request, and reconnects after a loss. If
 * the connection breaks or a response is late, the request fails with LogUnavailable, and Kafka may
 * or may not have executed it. A timeout closes the connection, so a late response cannot be taken
 * for another one. Requests keep their order, also while it signs in again
 * (docs/design/kafka-client.md).
 */
export class BrokerConnection {
  private session: Session | undefined;
  private readonly waiting: Waiting[] = [];
  private isPreparing = false;
  private closed = false;

  constructor(
    readonly address: BrokerAddress,
    private readonly credentials: Credentials,
  ) {}

  /** Sends a request with our own encoding. @throws LogUnavailable */
  async send<Req extends Fields, Res extends Fields>(
    [api, version]: ApiVersion<Req, Res>,
    request: Encodable<Req>,
    timeoutMs: number,
  ): Promise<Decoded<Res>> {
    const encoding = encodingOf(api.flexibleFrom, version);
    const write = (): Writer => {
      const writer = Writer.create();
      for (const buffer of encode(api.request, request, encoding)) writer.append(buffer);
      return writer;
    };
    const read = (_id: number, _key: number, _version: number, answer: Reader) =>
      decode(api.response, answer.buffer.slice(answer.position), encoding);
    const { flexible } = encoding;
    return this.run<Decoded<Res>>((connection, done) => {
      connection.send(api.key, version, write, read, flexible, flexible, done);
    }, timeoutMs);
  }

  /**
   * Sends a request with one of the driver's protocol calls. Returns also responses with error
   * codes, which the caller must check.
   * @throws LogUnavailable
   */
  async call<Arguments extends unknown[], Answer>(
    api: API<Arguments, Answer>,
    args: Arguments,
    timeoutMs: number,
  ): Promise<Answer> {
    return this.run<Answer>((connection, done) => api(connection, ...args, done), timeoutMs);
  }

  /** Closes the connection. Active requests fail. Idempotent. */
  close(): void {
    this.closed = true;
    this.session?.destroy();
    this.dispatch();
  }

  private run<Answer>(request: Request<Answer>, timeoutMs: number): Promise<Answer> {
    return new Promise<Answer>((resolve, reject) => {
      const sendIn = (session: Session): void => {
        void session
          .exchange(request, timeoutMs)
          .then(resolve, reject)
          .finally(() => this.dispatch());
      };
      this.waiting.push({ timeoutMs, sendIn, reject });
      this.dispatch();
    });
  }

  /** Sends the waiting requests, as far as the session takes them. */
  private dispatch(): void {
    if (this.closed) this.fail(new LogUnavailable('The connection to Kafka is closed.'));
    while (!this.isPreparing) {
      const { session } = this;
      const next = this.waiting[0];
      if (next === undefined || session?.mustHold(next.timeoutMs)) return;
      if (session?.isReady) this.waiting.shift()?.sendIn(session);
      else void this.prepare(next.timeoutMs);
    }
  }

  /** Renews the session or opens another. If that fails, all waiting requests fail. */
  private async prepare(timeoutMs: number): Promise<void> {
    this.isPreparing = true;
    try {
      let { session } = this;
      if (!session?.isOpen || !(await session.renew(timeoutMs))) {
        session?.destroy();
        if (this.closed) return;
        session = await Session.open(this.address, this.credentials, timeoutMs);
        this.session = session;
      }
      // Without a check: a very short session is due again at once, and nothing would ever be sent.
      if (this.closed) session.destroy();
      else this.waiting.shift()?.sendIn(session);
    } catch (error) {
      this.fail(error);
    } finally {
      this.isPreparing = false;
      this.dispatch();
    }
  }

  private fail(error: unknown): void {
    for (const { reject } of this.waiting.splice(0)) reject(error);
  }
}
