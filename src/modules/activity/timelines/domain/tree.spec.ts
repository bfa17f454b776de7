import { Chain } from './chain.js';
import { fold, treeOf } from './tree.js';

/** @param lines `id<cause@tenant`, in the order of their times */
function chainOf(lines: readonly string[], chain = new Chain('1042', undefined, Infinity)): Chain {
  lines.forEach((line, at) => {
    const [, messageId = '', causationId = null, tenant = null] =
      /^(\w+)(?:<(\w+))?(?:@(\w+))?$/.exec(line)!;
    const position = { topic: 't', topicId: 't', partition: 0, offset: at };
    chain.offer({ messageId, causationId, tenant, likeness: 0, at, position }, '1042');
  });
  return chain;
}
const drawn = (chain: Chain): string =>
  treeOf(chain)
    .nodes.map(({ depth, copies }) => '-'.repeat(depth) + copies[0].messageId)
    .join(' ');

describe('the tree of a chain', () => {
  it.each([
    ['is depth first', 'a b<a c<a d<b', 'a -b --d -c'],
    ['has an event that is older than its cause', 'b<a a', 'a -b'],
    ['has one node for all copies', 'a b<a b<a c<b', 'a -b --c'],
    ['keeps an event whose cause is missing', 'a c<b d<c', 'a c -d'],
    ['cuts cycles', 't<a a<b b<a s<s', 'a -t -b s'],
    ['follows a tenant through events without one', 'a@A b<a c<b@A', 'a -b --c'],
    ['omits an intruder, and all that it causes', 'a@A b<a x<a@B y<b@B z<x', 'a -b'],
    ['has the fan-out of a root without a tenant', 'r a<r@A b<r@B x<a@B', 'r -a -b'],
    ['does not choose between tenants', 'a@A b@B', ''],
  ])('%s', (_, lines, expected) => {
    expect(drawn(chainOf(lines.split(' ')))).toBe(expected);
  });

  it.each([
    ['its branch', 'A', 'r a<r@A b<r@B c<b d<a other', 'r -a --d'],
    ["nothing of another's", 'B', 'a@A b<a c<b y<b@B z<y', 'y -z'],
    ['nothing that another has caused', 'A', 'a@A b@B x<b@A y<x', 'a'],
    ['no branch of a tenant', '', 'r s<r x<r@B y<x', 'r -s'],
  ])('shows %s for the tenant "%s"', (_, tenant, lines, expected) => {
    const chain = chainOf(lines.split(' '), new Chain('1042', tenant, 10));
    expect([drawn(chain), treeOf(chain).otherTenants]).toEqual([expected, []]);
  });

  it('begins anew at an asked event that another tenant has caused', () => {
    const chain = chainOf(['x<b@A'], new Chain('x', undefined, 10));
    expect(drawn(chainOf('a@A b@B x<b@A y<x'.split(' '), chain))).toBe('x -y');
  });

  it('holds fewer reminders than records', () => {
    const chain = new Chain('1042', undefined, 10);
    for (const messageId of 'abcdef')
      chain.offer({ messageId, tenant: null, reminder: {} } as never, '1042');
    expect(chain.entries).toHaveLength(4);
  });

  it('takes the tenant from the ancestors of the asked event', () => {
    const chain = chainOf(['m<a'], new Chain('m', undefined, 10));
    expect(drawn(chainOf(['x@B', 'a@A', 'm<a'], chain))).toBe('a -m');
  });

  it('cuts only the tenant that floods it', () => {
    const flood = Array.from({ length: 500 }, (_, n) => `x${n}<a@B`);
    const chain = chainOf([...flood, 'a@A', 'b<a@A', 'c<a@A'], new Chain('1042', undefined, 10));
    expect([drawn(chain), [...chain.cut]]).toEqual(['a -b -c', ['B']]);
    expect(chain.entries.length).toBeLessThanOrEqual(10);
  });

  it.each([
    ['wide', () => 0, [4, 5, 70_000]],
    ['deep', (n: number) => n - 1, [69_999, 70_000, 99_999]],
  ])('folds 100,000 events, but not the failure: %s', (_, causeOf, last) => {
    const lines = Array.from({ length: 100_000 }, (_line, n) => (n ? `${n}<${causeOf(n)}` : '0'));
    const { nodes } = treeOf(chainOf(lines));
    const states = nodes.map((_node, at) => (at === 70_000 ? 'failed' : 'done'));
    const shown = fold(nodes, states).flatMap((isShown, at) => (isShown ? at : []));
    expect(shown.length).toBeLessThan(50);
    expect(shown.slice(-3)).toEqual(last);
  });
});
