import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Empty } from '../../components';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';

/** A tenant's id, as a link if the key may open its page. */
export function TenantLink({ id, className }: { id: string; className?: string }) {
  const text = { className, title: id, children: id };
  if (!useSession().readsTenants) return <span {...text} />;
  return <Link to="/tenants/$id" params={{ id }} {...text} />;
}

/** Renders its children only if the key may read tenants. */
export function NeedsTenants({ children }: { children: ReactNode }) {
  if (useSession().readsTenants) return children;
  return (
    <NeedsScope to="inspect">
      <Empty title="Your key is not allowed to see tenants.">
        A tenant spans all topics, and your key is limited to some topics or subscriptions.
      </Empty>
    </NeedsScope>
  );
}
