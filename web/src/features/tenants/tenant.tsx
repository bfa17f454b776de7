import type { Schemas } from '../../api/client';
import { Chip } from '../../components';
import { formatCount } from '../../lib/format';
import { useSession } from '../session/session';
import { DeadLetters, HEALTH } from '../subscriptions/health';

/** A tenant with its health and its last activity. */
export type Tenant = Schemas['TenantDetailsView'];

/** The first part of the keys of all queries about tenants. */
export const QUERY_KEY = 'tenants';

/** How often a page asks for the health of its tenants. */
export const REFRESH_MS = 5_000;

/** Whether the operator has noted anything that the key may see. */
export const hasMetadata = (tenant?: Tenant | null): boolean =>
  Object.keys(tenant?.metadata ?? {}).length > 0;

/** Whether the key may write tenants: it needs `manage`, without any limit. */
export function useManagesTenants(): boolean {
  const { can, tenant, topics, subscriptions } = useSession();
  return can('manage') && tenant === null && !topics && !subscriptions;
}

/** The state of a tenant's deletion, or else the worst health among its subscriptions. */
export function TenantChip({ status, health, deadLetters }: Tenant) {
  if (status === 'deleting') return <Chip tone="warn">Deleting</Chip>;
  if (status === 'deleted') return <Chip>Deleted</Chip>;
  if (!health) return <Chip title="The subscriptions module is not responding.">Unknown</Chip>;
  const counts = Object.entries(health.subscriptions).filter(([, count]) => count > 0);
  if (counts.length === 0) return <Chip>No subscriptions</Chip>;
  const { label, tone } = HEALTH[health.state];
  return (
    <>
      {' '}
      <Chip tone={tone} title={counts.map(([state, count]) => `${count} ${state}`).join(', ')}>
        {label}
      </Chip>{' '}
      <DeadLetters count={deadLetters} />
    </>
  );
}

/** The number of its webhooks, and their limit: "2 of 5". */
export function endpointsOf({ health, limits }: Tenant): string {
  const used = health ? formatCount(health.endpoints) : '?';
  return limits.endpoints === null ? used : `${used} of ${formatCount(limits.endpoints)}`;
}
