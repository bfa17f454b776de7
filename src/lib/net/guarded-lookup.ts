import type { LookupFunction } from 'node:net';
import { callbackify } from 'node:util';
import type { AddressGuard, CheckedAddress } from './address-guard.js';

/**
 * The host has no permitted address. The message does not contain the addresses, so that nobody can
 * explore the internal network. Callers convert this error into one with a code.
 */
export class AddressForbidden extends Error {
  constructor(readonly host: string) {
    super(`${host} is, or resolves to, an address to which connections are not permitted.`);
    this.name = 'AddressForbidden';
  }
}

type Permitted = readonly [CheckedAddress, ...CheckedAddress[]];

/** The permitted addresses of a host. @throws AddressForbidden, or the resolver's error */
export async function permittedAddresses(guard: AddressGuard, host: string): Promise<Permitted> {
  const [first, ...rest] = (await guard.resolve(host)).filter(({ permitted }) => permitted);
  if (first === undefined) throw new AddressForbidden(host);
  return [first, ...rest];
}

/**
 * A `lookup` for `net.connect` and `tls.connect` that returns only permitted addresses, so that
 * Node connects to the checked address. Fails with AddressForbidden or the resolver's error. Node
 * does not call it for literal addresses: check these with `AddressGuard.classifyHost`.
 */
export function guardedLookup(guard: AddressGuard): LookupFunction {
  const resolve = callbackify((host: string) => permittedAddresses(guard, host));
  return (host, options, callback) => {
    resolve(host, (error, permitted) => {
      if (error !== null) callback(error, []);
      else if (options.all === true) callback(null, permitted.map(asLookedUp));
      else callback(null, permitted[0].address, permitted[0].family);
    });
  };
}

const asLookedUp = ({ address, family }: CheckedAddress) => ({ address, family });
