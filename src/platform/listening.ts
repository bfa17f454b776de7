import type { AddressInfo } from 'node:net';
import { StartRefused } from '#lib/config/start-refused.js';
import { errorCode } from '#lib/errors/error-code.js';

/** Where an HTTP server listens; port 0: any free port. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

const PORT_FAULTS = new Map([
  ['EADDRINUSE', 'is taken by another program'],
  ['EACCES', 'is only for privileged users'],
]);
const HOST_FAULTS = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL', 'ENOTFOUND', 'EAI_AGAIN']);

/** What an error of `listen` says about the port, as the end of a sentence; else undefined. */
export const portFault = (error: unknown): string | undefined =>
  PORT_FAULTS.get(errorCode(error) ?? '');

/** Converts an error of `listen` into a StartRefused, if another setting would fix it. */
export function listenFailure(error: unknown, { host, port }: ListenAddress): unknown {
  const fault = portFault(error);
  if (fault !== undefined) {
    return new StartRefused(
      `Port ${port} of ${host} ${fault}. Set MILLRACE_HTTP_PORT to a free port, or to 0 for any free port.`,
    );
  }
  if (HOST_FAULTS.has(errorCode(error) ?? '')) {
    return new StartRefused(`MILLRACE_HTTP_HOST ${host} is not an address of this machine.`);
  }
  return error;
}

/** The URL of a server that listens: `http://127.0.0.1:8080`. */
export const urlOfAddress = ({ family, address, port }: AddressInfo): string =>
  `http://${family === 'IPv6' ? `[${address}]` : address}:${port}`;
