import {
  argumentInvalid,
  consoleLogger,
  MillraceError,
  requireThat,
  type Logger,
} from '../errors.js';
import { untraced } from '../events/trace.js';
import { parse, stringify } from '../json.js';
import { after, onAbort, silence, sleep } from '../signals.js';
import { findDevServer } from './dev-server.js';
import { connectionFailed, errorOf, isShuttingDown, unexpectedResponse } from './request-errors.js';
import { fetchOnce, transportFor, type Fetch, type Outgoing, type Reply } from './transport.js';

/** A failed attempt that the client is about to repeat. */
export interface Retry {
  readonly error: MillraceError;
  /** The number of attempts that have failed in a row. */
  readonly attempt: number;
  readonly delayMs: number;
}

/** Settings for reaching Millrace. */
export interface ConnectionOptions {
  /** May have a path. Default: `MILLRACE_URL`, else that of `millrace dev`, else `http://127.0.0.1:8080`. */
  readonly url?: string;
  /** Default: `MILLRACE_API_KEY`, else the key of `millrace dev`, which goes to no other address. */
  readonly apiKey?: string;
  /** Called before each retry; throw to give up. Default: a warning, at most every 10 s. */
  readonly onRetry?: (retry: Retry) => void;
  /** Gets the warnings and errors that have no callback. Default: the console. */
  readonly logger?: Logger;
  /** Sends all requests. Default: `node:http` in Node; the global `fetch` for streams and elsewhere. */
  readonly fetch?: Fetch;
  /** False: handlers run without `AsyncLocalStorage`, and their events get no cause. Default: true. */
  readonly correlation?: boolean;
}

/** One HTTP request. */
export interface Call {
  /** Default: GET. */
  readonly method?: string;
  /** May contain `{name}` for each of `params`. */
  readonly path: string;
  readonly params?: Readonly<Record<string, unknown>>;
  /** Dates are sent in RFC 3339, objects as JSON, and undefined values not at all. */
  readonly query?: object;
  readonly headers?: Readonly<Record<string, string>>;
  /** JSON text. */
  readonly body?: string;
  /** A media type to accept besides JSON, and how to read the chunks of such a response. */
  readonly binary?: { readonly type: string; decode(chunks: Uint8Array[]): unknown } | undefined;
  /** A read token, sent instead of the key. */
  readonly token?: string;
  readonly signal?: AbortSignal;
  /** The time limit of one attempt. Default: 30 s. */
  readonly timeoutMs?: number;
}

const MAX_BACKOFF_MS = 5_000;
const MAX_RETRY_AFTER_MS = 3_600_000;
const WARN_EVERY_MS = 10_000;

function textOf(value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  return typeof value === 'object' ? stringify(value) : String(value);
}

function addressOf({ path, params, query, token }: Call): string {
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const value = String(params?.[name] ?? '');
    // These would lead to another route.
    if (/^\.{0,2}$/.test(value)) throw argumentInvalid(`${path} needs a valid "${name}".`);
    return encodeURIComponent(value);
  });
  if (!query && !token) return filled;
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries({ access_token: token, ...query }))
    if (value != null) search.set(name, textOf(value));
  return `${filled}?${search}`.replace(/\?$/, '');
}

function retryWarning(logger: Logger): (retry: Retry) => void {
  let last = -Infinity;
  return ({ error, attempt }) => {
    if (performance.now() - last < WARN_EVERY_MS) return;
    last = performance.now();
    logger.warn(`${error.message} Retrying after attempt ${attempt} (${error.code}).`);
  };
}

/** Sends requests to one Millrace, and holds the rules for repeating them. */
export class Connection {
  url: string;
  readonly logger: Logger;
  readonly correlation: boolean;
  readonly #givenUrl: string | undefined;
  #usesDev = false;
  /** Private at run time, so that logging a client does not show it. */
  readonly #apiKey: string | undefined;
  readonly #onRetry: (retry: Retry) => void;
  readonly #fetch: Fetch | undefined;
  readonly #isHidden: boolean;

  /**
   * @param isHidden whether tracers should not see the requests
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  constructor(options: ConnectionOptions = {}, isHidden = false) {
    this.#isHidden = isHidden;
    const env = globalThis.process?.env ?? {};
    this.#givenUrl = options.url ?? (env['MILLRACE_URL'] || undefined);
    this.url = (this.#givenUrl ?? findDevServer()?.url ?? 'http://127.0.0.1:8080').replace(
      /\/$/,
      '',
    );
    requireThat(URL.canParse, "Millrace's client needs Node 26.10 or newer, or a recent browser.");
    requireThat(
      /^https?:\/\/[^@?#]+$/.test(this.url) && URL.canParse(this.url),
      'The address of Millrace must look like http://host:8080 or https://host/path.',
    );
    requireThat(new URL(this.url).pathname !== '/v1', 'Give the address without /v1.');
    this.#apiKey = (options.apiKey ?? (env['MILLRACE_API_KEY'] || undefined))?.trim();
    requireThat(!/[^!-~]/.test(this.#apiKey ?? ''), 'The API key has invalid characters.');
    this.logger = options.logger ?? consoleLogger;
    if (!this.logger.warn || !this.logger.error)
      throw argumentInvalid('The logger needs warn and error.');
    this.#onRetry = options.onRetry ?? retryWarning(this.logger);
    this.#fetch = options.fetch;
    this.correlation = options.correlation ?? true;
    requireThat(typeof this.correlation === 'boolean', 'Set correlation to true or false.');
  }

  /**
   * Makes one attempt without a time limit, and leaves the body unread.
   * @throws MillraceError unless the status is 2xx
   */
  async open(call: Call): Promise<Response> {
    try {
      const response = await fetchOnce(this.#fetch ?? fetch, this.#outgoing(call), call.signal);
      if (!response.ok) throw await errorOf(this.url, response);
      return response;
    } catch (error) {
      throw connectionFailed(this.url, error);
    }
  }

  /**
   * Makes one attempt and returns the response's body.
   * @throws MillraceError, or the signal's reason
   */
  async attempt<Result>(call: Call): Promise<Result> {
    const { signal, timeoutMs = 30_000 } = call;
    signal?.throwIfAborted();
    let clear: (() => void) | undefined;
    let stopListening: (() => void) | undefined;
    try {
      return await new Promise<Result>((resolve, reject) => {
        const read = (reply: Reply) => void this.#bodyOf<Result>(reply, call).then(resolve, reject);
        const transport = transportFor(this.#fetch);
        const send = () => transport(this.#outgoing(call), read, reject, this.#isHidden);
        const cancel = this.#isHidden ? untraced(send) : send();
        const giveUp = () => {
          reject(silence(timeoutMs));
          cancel();
        };
        clear = after(timeoutMs, giveUp);
        stopListening = onAbort(signal, giveUp);
      });
    } catch (error) {
      signal?.throwIfAborted();
      throw connectionFailed(this.url, error);
    } finally {
      clear?.();
      stopListening?.();
    }
  }

  /**
   * Makes attempts until one succeeds.
   * @param mayRepeat selects among the transient errors; default: all
   * @throws MillraceError that is not transient, or the signal's reason
   */
  async retrying<Result>(call: Call, mayRepeat?: (error: unknown) => boolean): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.attempt<Result>(call);
      } catch (error) {
        call.signal?.throwIfAborted();
        if (mayRepeat?.(error) === false) throw error;
        await this.backOff(error, attempt, call.signal);
      }
    }
  }

  /**
   * Reports a failed attempt, and waits until the next one is due or the signal aborts.
   * @throws the error if it is not transient, or the error of `onRetry`
   */
  async backOff(error: unknown, attempt: number, signal?: AbortSignal): Promise<void> {
    if (!(error instanceof MillraceError && error.transient)) throw error;
    const backoff = (Math.min(MAX_BACKOFF_MS, 50 * 2 ** attempt) * (1 + Math.random())) / 2;
    const asked = isShuttingDown(error) ? 0 : Math.min(error.retryAfterMs ?? 0, MAX_RETRY_AFTER_MS);
    const delayMs = Math.round(Math.max(asked, backoff));
    this.#onRetry({ error, attempt, delayMs });
    await sleep(delayMs, signal);
  }

  /**
   * Takes the address of `millrace dev`, and returns its key. Each attempt looks again, because
   * that server may start after the application, or come back on another port.
   */
  #followDevServer(): string | undefined {
    const dev = findDevServer(this.#givenUrl);
    if (dev) [this.url, this.#usesDev] = [dev.url, true];
    if (dev?.apiKey || !this.#usesDev) return dev?.apiKey;
    const message = `millrace dev ${dev ? 'is starting' : 'has stopped'}.`;
    throw new MillraceError('CLIENT.CONNECTION_FAILED', message, { transient: true });
  }

  /** Identifies the API key without revealing it. Undefined: none was given. */
  async keyDigest(): Promise<string | undefined> {
    if (!this.#apiKey) return undefined;
    const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(this.#apiKey));
    return new DataView(hash).getBigUint64(0).toString(16);
  }

  #outgoing(call: Call): Outgoing {
    const { method = 'GET', body } = call;
    const headers: Record<string, string> = {};
    const apiKey = this.#apiKey ?? this.#followDevServer();
    if (apiKey && !call.token) headers['authorization'] = `Bearer ${apiKey}`;
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (call.binary) headers['accept'] = `${call.binary.type}, application/json`;
    for (const [name, value] of Object.entries(call.headers ?? {}))
      headers[name.toLowerCase()] = value;
    return { url: this.url, path: addressOf(call), method, headers, body };
  }

  async #bodyOf<Result>(reply: Reply, { binary }: Call): Promise<Result> {
    if (!reply.ok) throw await errorOf(this.url, reply);
    const { status, headers } = reply;
    const type = headers.get('content-type') ?? '';
    if (/[/+]json/.test(type) && status !== 204)
      return Object.hasOwn(reply, 'json')
        ? ((await reply.json()) as Result)
        : parse(await reply.text());
    // A gateway may replace a type that it does not know.
    if (binary && status !== 204 && !type.includes('html')) {
      const chunks: Uint8Array[] = [];
      for await (const chunk of reply.body ?? []) chunks.push(chunk);
      return binary.decode(chunks) as Result;
    }
    const text = await reply.text();
    if (type.includes('html')) throw unexpectedResponse(this.url, { status, mayBeStored: true });
    return (text || undefined) as Result;
  }
}
