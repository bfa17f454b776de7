import { request } from 'node:http';
import type { Socket } from 'node:net';
import { buildConnector, errors } from 'undici';

import { errorCode } from '#lib/errors/error-code.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { systemClock, type Clock } from '#lib/time/clock.js';
import { AddressGuard, type CheckedAddress } from './address-guard.js';
import { certificateAdvice } from './certificate-advice.js';
import { addressTimeoutMs, connectTimeoutMs, keepAliveProbeMs } from './connect-limits.js';
import { connectTo } from './connect-to.js';
import { guardedLookup } from './guarded-lookup.js';

/** How to reach an HTTP proxy. */
export interface ProxySettings {
  /** `http://host:port` or `https://host:port`, without credentials, so it may be logged. */
  readonly origin: string;
  /** The value of `Proxy-Authorization`. */
  readonly authorization?: string | undefined;
  /** The certificates in PEM that vouch for an https proxy; undefined: those that Node trusts. */
  readonly ca?: string | undefined;
}

/** A connection through the proxy, and the address at its far end. */
export interface Tunnel {
  readonly socket: Socket;
  readonly address: string;
}

/**
 * The proxy cannot be reached, or refuses a tunnel. The message does not name the proxy. Callers
 * convert this error into one with a code.
 */
export class ProxyFailed extends Error {
  /** @param reason an error's code, or `HTTP` and a status */
  constructor(readonly reason: string) {
    super(`The egress proxy opened no connection (${reason}).`);
    this.name = 'ProxyFailed';
  }
}

/** The proxy works, but says that it cannot connect to the address. */
class TargetUnreachable extends Error {
  constructor(status: number) {
    super(`The egress proxy cannot reach the address (HTTP ${status}).`);
    this.name = `HTTP ${status} from the egress proxy`;
  }
}

/** The ways in which proxies say that: Tinyproxy answers 500, and Squid 503. */
const unreachableStatuses: ReadonlySet<number> = new Set([500, 502, 503, 504]);
/** A rule against one address or port says nothing about other tunnels. */
const FORBIDDEN = 'HTTP 403';
/** After this time without a new tunnel, nothing proves that the proxy works. */
const PROVEN_FOR_MS = 600_000;
/** Attempts that began during an outage have ended after this time. */
const RECOVERED_AFTER_MS = 60_000;

/** The operator chose the proxy, so it may have any address. */
const anyAddress = new AddressGuard(['0.0.0.0/0', '::/0']);

function adviceFor(reason: string): string {
  if (reason === FORBIDDEN) return ' Its rules must allow CONNECT to this address and port.';
  return /^HTTP 40[17]$/.test(reason) ? ' Check the credentials.' : certificateAdvice(reason);
}

/**
 * Opens tunnels through an HTTP proxy (RFC 9110, section 9.3.6). It names only addresses to the
 * proxy, which would resolve a name again, and perhaps to a forbidden address.
 */
export class EgressProxy {
  /** Whether the proxy was unreachable or refused this client, the last time it was asked. */
  isFailing = false;
  private readonly startedAtMs: number;
  private openedAtMs = -Infinity;
  private worksSinceMs = Infinity;
  private readonly warn = throttledWarning(this.log, this.clock);
  /** It shares neither a server name nor a client certificate with the TLS inside a tunnel. */
  private readonly connector: buildConnector.connector;

  /** @param log gets at most one warning a minute */
  constructor(
    private readonly settings: ProxySettings,
    private readonly log: { warn(message: string): void },
    private readonly clock: Clock = systemClock,
  ) {
    this.startedAtMs = clock.monotonicMs();
    this.connector = buildConnector({
      allowH2: false,
      ca: settings.ca,
      lookup: guardedLookup(anyAddress),
      timeout: connectTimeoutMs,
      keepAliveInitialDelay: keepAliveProbeMs,
    });
  }

  /** The time since the last tunnel was opened, or since the start. */
  get msWithoutTunnel(): number {
    return this.clock.monotonicMs() - Math.max(this.openedAtMs, this.startedAtMs);
  }

  /** Whether recent tunnels prove that an address that is unreachable now is itself at fault. */
  get hasBeenWorking(): boolean {
    const now = this.clock.monotonicMs();
    return now - this.openedAtMs <= PROVEN_FOR_MS && now - this.worksSinceMs >= RECOVERED_AFTER_MS;
  }

  /**
   * Opens a tunnel to the first address that the proxy reaches. IPv4 comes first, because this
   * machine cannot know whether the proxy has IPv6.
   * @throws ProxyFailed; any other error means that no address was reachable
   */
  async open(addresses: readonly CheckedAddress[], port: number): Promise<Tunnel> {
    const endsAtMs = this.clock.monotonicMs() + connectTimeoutMs;
    let failure: unknown;
    for (const [index, each] of addresses.toSorted((a, b) => a.family - b.family).entries()) {
      const leftMs = endsAtMs - this.clock.monotonicMs();
      if (leftMs <= 0) break;
      const waitMs = index < addresses.length - 1 ? Math.min(leftMs, addressTimeoutMs) : leftMs;
      const authority = `${each.family === 6 ? `[${each.address}]` : each.address}:${port}`;
      try {
        const socket = await this.ask(await this.connect(), authority, waitMs);
        this.opened();
        return { socket, address: each.address };
      } catch (error) {
        if (error instanceof ProxyFailed) throw this.reported(error, authority);
        if (error instanceof TargetUnreachable) this.isFailing = false;
        failure = error;
      }
    }
    throw failure;
  }

  private connect(): Promise<Socket> {
    return connectTo(this.connector, this.settings.origin).catch((error: Error) => {
      throw new ProxyFailed(errorCode(error) ?? error.name);
    });
  }

  /** Sends CONNECT. A proxy is silent while it connects, so a timeout counts as the address's. */
  private ask(socket: Socket, authority: string, waitMs: number): Promise<Socket> {
    const { authorization } = this.settings;
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => {
        clearTimeout(timer);
        socket.destroy();
        reject(error);
      };
      const timer = setTimeout(() => fail(new errors.ConnectTimeoutError()), waitMs);
      const sent = request({
        createConnection: () => socket,
        method: 'CONNECT',
        path: authority,
        headers: {
          host: authority,
          ...(authorization && { 'proxy-authorization': authorization }),
        },
      });
      sent.on('error', (error) => fail(new ProxyFailed(errorCode(error) ?? error.name)));
      sent.on('connect', ({ statusCode: status = 0 }, _, head) => {
        if (unreachableStatuses.has(status)) return fail(new TargetUnreachable(status));
        if (status < 200 || status > 299) return fail(new ProxyFailed(`HTTP ${status}`));
        clearTimeout(timer);
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      sent.end();
    });
  }

  private opened(): void {
    const now = this.clock.monotonicMs();
    if (now - this.openedAtMs > PROVEN_FOR_MS) this.worksSinceMs = now;
    this.openedAtMs = now;
    this.isFailing = false;
  }

  private reported(error: ProxyFailed, authority: string): ProxyFailed {
    const { reason } = error;
    this.isFailing = reason !== FORBIDDEN;
    this.warn(
      `The egress proxy ${this.settings.origin} opened no connection to ${authority} (${reason}).${adviceFor(reason)}`,
    );
    return error;
  }
}
