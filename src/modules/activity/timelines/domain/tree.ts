/** Arranges a chain's events by their causes. Nothing here recurses, because a chain can be deep. */
import type { Chain, Entry } from './chain.js';

/** Larger trees are folded: below this depth, and after so many similar siblings. */
const FOLD = { aboveEvents: 50, depth: 30, siblings: 5 };

/** An event with all its copies. */
export interface TreeNode {
  /** The oldest record comes first, and a reminder last. */
  readonly copies: [Entry, ...Entry[]];
  parent: TreeNode | undefined;
  children: TreeNode[] | undefined;
  depth: number;
  /** Its tenant, or else that of its nearest ancestor with one. */
  owner: string | null;
  /** Where its tree begins. An event whose cause has another owner begins a tree. */
  root: TreeNode | undefined;
}

function linked(entries: readonly Entry[]): TreeNode[] {
  const byId = new Map<string, TreeNode>();
  const sorted = entries.toSorted(
    (a, b) => Number(!a.position) - Number(!b.position) || a.at - b.at,
  );
  for (const entry of sorted) {
    const known = byId.get(entry.messageId);
    if (known) known.copies.push(entry);
    else if (entry.reminder?.status !== 'published')
      byId.set(entry.messageId, {
        copies: [entry],
        parent: undefined,
        children: undefined,
        depth: -1,
        owner: null,
        root: undefined,
      });
  }
  const nodes = [...byId.values()];
  for (const node of nodes) node.parent = byId.get(node.copies[0].causationId ?? '');
  // Each walk marks its path in `depth`. A walk that meets its own mark has found a forged cycle.
  nodes.forEach((start, walk) => {
    let node: TreeNode | undefined = start;
    for (; node?.depth === -1; node = node.parent) node.depth = walk;
    if (node?.depth === walk) node.parent = undefined;
  });
  for (const node of nodes) if (node.parent) (node.parent.children ??= []).push(node);
  return nodes;
}

/** Each event comes before the events that it has caused. */
function depthFirst(entries: readonly Entry[]): TreeNode[] {
  const order: TreeNode[] = [];
  const stack = linked(entries)
    .filter(({ parent }) => !parent)
    .toReversed();
  for (let node = stack.pop(); node; node = stack.pop()) {
    const { parent, copies, children = [] } = node;
    node.owner = copies[0].tenant ?? parent?.owner ?? null;
    node.root = parent && (parent.owner ?? node.owner) === node.owner ? parent.root : node;
    node.depth = node.root === node ? 0 : parent!.depth + 1;
    node.children = undefined;
    order.push(node);
    for (const child of children.toReversed()) stack.push(child);
  }
  return order;
}

/**
 * The events of one tenant's chain, or of the chain that began without a tenant. If several
 * tenants use the id and nothing decides between them, the result has only `otherTenants`.
 */
export function treeOf({ entries, askedId, tenant: named, version }: Chain) {
  const all = depthFirst(entries);
  const starters = new Set(all.filter(({ parent }) => !parent).map(({ owner }) => owner));
  const asked = all.find(({ copies }) => copies[0].messageId === askedId);
  const sole = starters.size === 1 ? [...starters][0]! : null;
  const tenant = (named ?? (asked ? asked.owner : sole)) || null;
  const owners = new Set(named === undefined ? all.map(({ root }) => root!.owner) : []);
  const otherTenants = [...owners].filter((each): each is string => !!each && each !== tenant);
  const own = all.filter(({ owner }) => owner === tenant);
  // The trees that other tenants have caused stay apart from the tenant's own chain.
  const isStray = ({ root }: TreeNode) => root!.parent !== undefined;
  const showsStrays = asked?.owner === tenant ? isStray(asked) : own.every(isStray);
  const roots = new Set(
    own.filter((each) => isStray(each) === showsStrays).map(({ root }) => root),
  );
  const showsBranches = tenant === null && named === undefined;
  const nodes = all.filter(
    ({ root, owner }) => roots.has(root) && (showsBranches || (owner ?? tenant) === tenant),
  );
  return { tenant, otherTenants, nodes, asked, version };
}

/** How notable an event is, for folding and for the view of failures. The most notable comes first. */
export const eventStates = ['failed', 'running', 'scheduled', 'done'] as const;
export type EventState = (typeof eventStates)[number];

/** For each node, whether the folded tree shows it. It shows each failure, with its cause. */
export function fold(nodes: readonly TreeNode[], states: readonly EventState[]): boolean[] {
  if (nodes.length <= FOLD.aboveEvents) return nodes.map(() => true);
  // The most notable state in each branch, as its index: 0 is a failure.
  const ranks = new Map(nodes.map((node, at) => [node, eventStates.indexOf(states[at]!)]));
  for (const node of nodes.toReversed())
    if (node.parent) ranks.set(node.parent, Math.min(ranks.get(node.parent)!, ranks.get(node)!));
  const causes = new Set(
    nodes.filter((_, at) => states[at] === 'failed').map(({ parent }) => parent),
  );
  const siblings = new Map<string, number>();
  let hiddenBelow = Infinity;
  return nodes.map((node, at) => {
    const { parent, depth, copies } = node;
    if (depth > hiddenBelow) return false;
    const group = `${parent?.copies[0].messageId} ${copies[0].likeness} ${ranks.get(node)}`;
    siblings.set(group, (siblings.get(group) ?? 0) + 1);
    hiddenBelow = ranks.get(node) !== 0 && siblings.get(group)! > FOLD.siblings ? depth : Infinity;
    if (hiddenBelow === depth) return false;
    return (
      depth < FOLD.depth || states[at] === 'failed' || causes.has(node) || at === nodes.length - 1
    );
  });
}
