import type { ReactNode } from 'react';
import { Empty } from '../../components';
import { useSession, type Scope } from './session';

/** Renders its children only if the key has the scope, so they send no request that must fail. */
export function NeedsScope({ scope, children }: { scope: Scope; children: ReactNode }) {
  if (useSession().can(scope)) return children;
  return (
    <Empty title="Your key may not see this.">Sign in with a key that has the scope {scope}.</Empty>
  );
}
