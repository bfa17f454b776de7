import type { ReactNode } from 'react';
import { Empty, Id } from '../../components';
import { scopesFor, type Ability } from './abilities';
import { useSession } from './session';

/** Renders its children only if the key has the ability, so they send no request that must fail. */
export function NeedsScope({ to, children }: { to: Ability; children: ReactNode }) {
  if (useSession().can(to)) return children;
  return (
    <Empty title="Your key does not have access to this.">
      Sign in with a key that has the scope {scopesFor(to)}.
    </Empty>
  );
}

/** Leaves out an action that the key may not take. */
export function IfAble({ to, children }: { to: Ability; children: ReactNode }) {
  return useSession().can(to) && children;
}

/** Says why Millrace has left something out. `what` is a plural: "Payloads". */
export function Hidden({ what }: { what: string }) {
  return (
    <p className="muted small">
      {what} are hidden. You need the browse scope, which the support role has.
    </p>
  );
}

/** Says why jobs and deliveries have only their states, if that is so. */
export function HiddenContents() {
  const { can } = useSession();
  if (can('browse') || can('readOutcomes')) return null;
  return <Hidden what="Payloads, progress, results and error texts" />;
}

/** A URL to copy. Without `manage`, Millrace gives only its origin, which is not worth copying. */
export function GuardedUrl(props: { value: string; label: string }) {
  if (useSession().can('manage')) return <Id {...props} />;
  return <code title="You need the manage scope to see the full URL.">{props.value}</code>;
}
