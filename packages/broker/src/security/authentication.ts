import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { NOTHING } from '../no-bytes.js';
import type { ScramUser } from './credentials.js';
import type { Exchange } from './exchange.js';
import type { Peer } from './peer.js';
import type { Sasl } from './sasl.js';
import { AuthenticationFailed } from './security.errors.js';

/** Milliseconds from a wrong token to the response: `connection.failed.authentication.delay.ms`. */
const FAILURE_DELAY_MS = 100;

/** The response to SaslHandshake. */
export interface HandshakeAnswer {
  readonly errorCode: number;
  readonly mechanisms: readonly string[];
}

/** The response to a token. */
export interface TokenAnswer {
  readonly errorCode: number;
  /** As in Kafka, empty and not null without an error. */
  readonly errorMessage: string;
  readonly authBytes: Buffer;
}

/** How far a client has come; `token`: it has chosen a mechanism, and must send its tokens. */
export type Stage = 'handshake' | 'token' | 'complete' | 'failed';

/** The authentication of one connection. Without SASL, it is complete from the start. */
export class Authentication {
  private exchange: Exchange | undefined;
  private reached: Stage;
  private bareTokens = false;
  private failed: AuthenticationFailed | undefined;

  /** @param failureDelayMs see above */
  constructor(
    private readonly sasl: Sasl | undefined,
    private readonly peer: Peer,
    private readonly failureDelayMs = FAILURE_DELAY_MS,
  ) {
    this.reached = sasl ? 'handshake' : 'complete';
  }

  get stage(): Stage {
    return this.reached;
  }

  /** Whether the next frame is a bare token without a request, as after SaslHandshake 0. */
  get expectsBareToken(): boolean {
    return this.bareTokens && this.reached === 'token';
  }

  /** Why the broker must close the connection after its response. */
  get failure(): AuthenticationFailed | undefined {
    return this.failed;
  }

  /** The users that can log in with SCRAM; empty without SASL. @throws UnusableUsersFile */
  async scramUsers(): Promise<readonly ScramUser[]> {
    return (await this.sasl?.scramUsers()) ?? [];
  }

  /** Chooses a mechanism. @param bareTokens whether the tokens will arrive without requests */
  async handshake(mechanism: string, bareTokens: boolean): Promise<HandshakeAnswer> {
    const since = performance.now();
    if (!this.sasl || this.reached === 'complete') {
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] };
    }
    if (this.reached !== 'handshake') {
      await this.fail(new AuthenticationFailed('the client sent a second handshake'), since);
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] };
    }
    const { mechanisms } = this.sasl;
    this.exchange = this.sasl.begin(mechanism, this.peer);
    if (!this.exchange) {
      await this.fail(new AuthenticationFailed('the broker does not offer this mechanism'), since);
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms };
    }
    this.bareTokens = bareTokens;
    this.reached = 'token';
    return { errorCode: ErrorCode.NONE, mechanisms };
  }

  /** Takes the client's next token. */
  async authenticate(token: Buffer): Promise<TokenAnswer> {
    const since = performance.now();
    if (!this.exchange || this.reached !== 'token') {
      const errorMessage = 'This connection expects no token now.';
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: NOTHING };
    }
    try {
      const step = await this.exchange.evaluate(token);
      if (step.done) this.reached = 'complete';
      return { errorCode: ErrorCode.NONE, errorMessage: '', authBytes: step.token };
    } catch (error) {
      if (!(error instanceof AuthenticationFailed)) throw error;
      await this.fail(error, since);
      const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
      return { errorCode, errorMessage: error.message, authBytes: NOTHING };
    }
  }

  private async fail(error: AuthenticationFailed, since: number): Promise<void> {
    this.reached = 'failed';
    this.failed = error;
    await waitUnlessClosed(this.peer.closed, since + this.failureDelayMs - performance.now());
  }
}

/** Resolves after the delay, or as soon as the connection closes. */
function waitUnlessClosed(closed: AbortSignal, ms: number): Promise<void> {
  if (closed.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      closed.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    closed.addEventListener('abort', end);
  });
}
