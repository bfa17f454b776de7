import { BlockList, isIP } from 'node:net';

import { waitAtMost } from '#lib/async/wait.js';
import { systemNames, type LookUp } from './name-resolver.js';

/** A network's CIDR block and purpose. */
type SpecialNetwork = readonly [cidr: string, purpose: string];

/**
 * Networks without public servers: the IANA registries of special-purpose addresses (RFC 6890 and
 * its updates), multicast, and internal services of clouds. For IPv6, only 2000::/3 must be
 * complete, because nothing else is public.
 */
export const specialNetworks: readonly SpecialNetwork[] = [
  ['0.0.0.0/8', 'this network'],
  ['10.0.0.0/8', 'private'],
  ['100.64.0.0/10', 'shared with carriers (CGNAT)'],
  ['127.0.0.0/8', 'loopback'],
  ['168.63.129.16/32', 'host services of a cloud'],
  ['169.254.0.0/16', 'link-local, with the metadata services of clouds'],
  ['172.16.0.0/12', 'private'],
  ['192.0.0.0/24', 'protocol assignments'],
  ['192.0.2.0/24', 'documentation'],
  ['192.88.99.0/24', '6to4 relays'],
  ['192.168.0.0/16', 'private'],
  ['198.18.0.0/15', 'benchmarks'],
  ['198.51.100.0/24', 'documentation'],
  ['203.0.113.0/24', 'documentation'],
  ['224.0.0.0/4', 'multicast'],
  ['240.0.0.0/4', 'reserved, with broadcast'],
  ['::/96', 'unspecified, loopback and IPv4-compatible'],
  ['::ffff:0:0/96', 'IPv4-mapped'],
  ['::ffff:0:0:0/96', 'IPv4-translated'],
  ['64:ff9b::/96', 'NAT64'],
  ['64:ff9b:1::/48', 'NAT64 of a site'],
  ['100::/64', 'discard'],
  ['2001::/23', 'protocol assignments, with Teredo, ORCHID and benchmarks'],
  ['2001:db8::/32', 'documentation'],
  ['2002::/16', '6to4'],
  ['3fff::/20', 'documentation'],
  ['5f00::/16', 'segment routing'],
  ['fc00::/7', 'unique-local'],
  ['fe80::/10', 'link-local'],
  ['fec0::/10', 'site-local'],
  ['ff00::/8', 'multicast'],
];

/**
 * A set of networks. It has separate lists, because a BlockList with an IPv6 network of IPv4-mapped
 * addresses would include every IPv4 address.
 */
class Networks {
  private readonly v4 = new BlockList();
  private readonly v6 = new BlockList();

  /** @throws TypeError if a text is not a CIDR block */
  constructor(cidrs: Iterable<string>) {
    for (const cidr of cidrs) this.add(cidr);
  }

  /** Whether an address without a zone is in one of the networks; false for invalid addresses. */
  includes(address: string): boolean {
    switch (isIP(address)) {
      case 4:
        return this.v4.check(address, 'ipv4');
      case 6:
        return this.v6.check(address, 'ipv6');
      default:
        return false;
    }
  }

  /** Whether an IPv6 address is the IPv4-mapped form of an address in one of the networks. */
  includesMapped(address: string): boolean {
    return isIP(address) === 6 && this.v4.check(address, 'ipv6');
  }

  private add(cidr: string): void {
    const [address = '', bits = ''] = cidr.split('/');
    const family = isIP(address);
    if (family === 0 || !/^\d{1,3}$/.test(bits))
      throw new TypeError(`"${cidr}" is not a CIDR block.`);
    if (family === 4) this.v4.addSubnet(address, Number(bits), 'ipv4');
    else this.v6.addSubnet(address, Number(bits), 'ipv6');
  }
}

/** An address of a name, and whether connections to it are permitted. */
export interface CheckedAddress {
  readonly address: string;
  readonly family: 4 | 6;
  readonly permitted: boolean;
}

/** The result for a URL's host: a permitted or forbidden address, or a name to resolve. */
export type HostClass = 'permitted' | 'forbidden' | 'name';

const special = new Networks(specialNetworks.map(([cidr]) => cidr));
/** The range that IANA assigns for public IPv6 addresses (RFC 4291, section 2.4). */
const globalUnicast = new Networks(['2000::/3']);

/** URLs write IPv6 addresses in brackets: `[::1]`. */
const withoutBrackets = (host: string): string =>
  host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;

/**
 * Prevents server-side request forgery: permits connections only to public addresses and to
 * networks that the operator allows. Check the address at connect time, because a name may resolve
 * differently a moment later (DNS rebinding).
 */
export class AddressGuard {
  private readonly allowed: Networks;
  private readonly lookUps = new Map<string, Promise<readonly CheckedAddress[]>>();

  /**
   * @param allowedCidrs networks that are always permitted, including the IPv4-mapped addresses of
   *   IPv4 networks
   * @throws TypeError if one of them is not a CIDR block
   */
  constructor(
    allowedCidrs: readonly string[] = [],
    private readonly lookUp: LookUp = systemNames.lookUp,
  ) {
    this.allowed = new Networks(allowedCidrs);
  }

  /** Whether connections to an IP address are permitted. False if the text is not an address. */
  permits(address: string): boolean {
    const [plain = ''] = address.split('%');
    if (this.allowed.includes(plain) || this.allowed.includesMapped(plain)) return true;
    const family = isIP(plain);
    if (family === 0 || (family === 6 && !globalUnicast.includes(plain))) return false;
    return !special.includes(plain);
  }

  /** Checks the `hostname` of a WHATWG URL, which normalises unusual notations of addresses. */
  classifyHost(host: string): HostClass {
    const bare = withoutBrackets(host);
    if (isIP(bare) === 0) return 'name';
    return this.permits(bare) ? 'permitted' : 'forbidden';
  }

  /**
   * Resolves a name (or a literal address) and checks its addresses. Concurrent calls for the same
   * name share one lookup.
   * @throws the resolver's error with a `code` such as `ENOTFOUND`
   */
  resolve(host: string): Promise<readonly CheckedAddress[]> {
    const name = withoutBrackets(host);
    return this.lookUps.getOrInsertComputed(name, () =>
      this.checkAll(name).finally(() => this.lookUps.delete(name)),
    );
  }

  private async checkAll(name: string): Promise<readonly CheckedAddress[]> {
    const addresses = await this.lookUp(name);
    return addresses.map(({ address }) => ({
      address,
      family: isIP(address) === 4 ? 4 : 6,
      permitted: this.permits(address),
    }));
  }
}

/** How long a request waits for a name to resolve. */
const RESOLVED_WITHIN_MS = 3_000;

/**
 * Whether a host is a forbidden address, or resolves only to such addresses. False for a name that
 * does not resolve now. This is an early warning: each connection still needs its own check.
 */
export async function isForbiddenHost(guard: AddressGuard, host: string): Promise<boolean> {
  const hostClass = guard.classifyHost(host);
  if (hostClass !== 'name') return hostClass === 'forbidden';
  const resolving = guard.resolve(host).catch(() => []);
  const addresses = (await waitAtMost(RESOLVED_WITHIN_MS, resolving)) ?? [];
  return addresses.length > 0 && !addresses.some(({ permitted }) => permitted);
}
