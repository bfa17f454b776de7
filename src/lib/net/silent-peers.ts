import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';

/** A peer is silent after this many unanswered retransmissions or probes in a row. */
const UNANSWERED = 3;

/**
 * Matches the connections of a local port in /proc/net/tcp (proc(5)). Columns: both ends as hex
 * address and port, state, queues, timer, retransmissions, user, unanswered probes.
 */
const connectionOf = (localPort: number): RegExp => {
  const port = localPort.toString(16).toUpperCase().padStart(4, '0');
  return new RegExp(
    String.raw`^ *\d+: [\dA-F]+:${port} ([\dA-F]+):([\dA-F]{4}) \S+ \S+ \S+ ([\dA-F]{8}) +\d+ +(\d+) `,
    'gm',
  );
};

/** A peer of a connection in the form of `peerName`. */
export type PeerName = string;

/** The name of a peer with Node's notation of its address. */
export const peerName = (address: string, port: number): PeerName => `${address} ${port}`;

/**
 * Finds peers that have not acknowledged several retransmissions: their machine or network is down.
 * Node does not provide this information.
 * @param localPort the server's port
 * @returns an empty set except on Linux
 */
export async function readSilentPeers(localPort: number): Promise<ReadonlySet<PeerName>> {
  const tables = await Promise.all(
    ['/proc/net/tcp', '/proc/net/tcp6'].map((path) => readFile(path, 'latin1').catch(() => '')),
  );
  return new Set(tables.flatMap((table) => silentPeersIn(table, localPort)));
}

/** The silent peers in one of the kernel's tables. */
export function silentPeersIn(table: string, localPort: number): readonly PeerName[] {
  const silent: PeerName[] = [];
  for (const [, address, port, sentAgain, probes] of table.matchAll(connectionOf(localPort))) {
    const unanswered = Math.max(Number.parseInt(sentAgain!, 16), Number(probes));
    if (unanswered >= UNANSWERED)
      silent.push(peerName(addressOf(address!), Number.parseInt(port!, 16)));
  }
  return silent;
}

/** Converts an address from 32-bit words in the byte order of little-endian machines. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  if (bytes.length === 4) return bytes.join('.');
  const groups = bytes.toString('hex').match(/.{4}/g)!;
  return new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address;
}
