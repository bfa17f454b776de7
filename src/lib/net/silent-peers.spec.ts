import { silentPeersIn } from './silent-peers.js';

/** A line of Linux's table: state, queues, timer, retransmissions and unanswered probes. */
const line = (local: string, peer: string, sentAgain: string, probes = 0): string =>
  `  12: ${local} ${peer} 01 000000CF:00000000 01:00000190 ${sentAgain}     0        ${probes} 16520 5 0000000000000000 74 4 30 2 7`;

const table = (...lines: readonly string[]): string =>
  ['  sl  local_address rem_address   st tx_queue rx_queue tr tm->when', ...lines, ''].join('\n');

describe('peers in the table of connections', () => {
  it('are silent after several unanswered retransmissions or probes', () => {
    const connections = table(
      line('0101C80A:483A', '0201C80A:95F2', '00000005'),
      line('0101C80A:483A', '0201C80A:95F3', '00000002'),
      line('0101C80A:483A', '0201C80A:95F4', '00000000', 3),
      line('0101C80A:483A', '0201C80A:95F5', '00000000'),
    );
    expect(silentPeersIn(connections, 18490)).toEqual(['10.200.1.2 38386', '10.200.1.2 38388']);
  });

  it('of other ports are ignored', () => {
    expect(silentPeersIn(table(line('0101C80A:1F90', '0201C80A:95F2', '00000005')), 80)).toEqual(
      [],
    );
  });

  it.each([
    ['0000000000000000FFFF00000201C80A', '::ffff:10.200.1.2'],
    ['B80D0120000000000000000001000000', '2001:db8::1'],
  ])('have their address in the same notation as in Node: %s', (hex, address) => {
    const connections = table(line(`${'0'.repeat(32)}:1F90`, `${hex}:95F2`, '0000000A'));
    expect(silentPeersIn(connections, 8080)).toEqual([`${address} 38386`]);
  });
});
