import { Panel, Table, type Column } from '../../../../components';
import { formatCount } from '../../../../lib/format';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';

type Group = NonNullable<Extract<SubscriptionStats, { backlog: number }>['limitedGroups']>[number];

/** The tenants and keys whose events wait for a limit. */
export function LimitsPanel() {
  const { queue, webhook } = useSubscription();
  const { data: stats } = useStats();
  if (!stats || !('limitedGroups' in stats) || !stats.limitedGroups?.length) return null;
  const { perTenant, perKey } = (queue ?? webhook)!;
  const limits: Record<Group['limit'], [number | null | undefined, string]> = {
    'perTenant.concurrency': [perTenant?.concurrency, 'at once for each tenant'],
    'perTenant.maxPerSecond': [perTenant?.maxPerSecond, 'per second for each tenant'],
    'perKey.concurrency': [perKey?.concurrency, 'at once for each key'],
    'perKey.maxPerSecond': [perKey?.maxPerSecond, 'per second for each key'],
  };
  const columns: Column<Group>[] = [
    { header: 'Tenant', cell: ({ tenant }) => tenant ?? '–' },
    { header: 'Key', cell: ({ key }) => key ?? '–' },
    { header: 'Limit', cell: ({ limit }) => limits[limit].join(' ') },
    { header: 'Waiting', numeric: true, cell: ({ waiting }) => formatCount(waiting) },
  ];
  return (
    <Panel
      title="Waiting for a limit"
      description="The tenants and keys with the most waiting events."
    >
      <Table
        label="Waiting for a limit"
        columns={columns}
        rows={stats.limitedGroups}
        rowKey={({ limit, tenant, key }) => JSON.stringify([limit, tenant, key])}
      />
    </Panel>
  );
}

/** Says why further instances do not make the subscription faster. */
export function OneOwnerPanel() {
  const { kind } = useSubscription();
  const { data: stats } = useStats();
  if (!stats || !('oneOwner' in stats) || !stats.oneOwner) return null;
  const { subscription, setting } = stats.oneOwner;
  return (
    <Panel title="One instance serves this topic">
      <p className="muted">
        The {kind} {subscription} sets <code>{setting}</code>. To keep that limit, one instance runs
        all {kind}s of the topic. Further instances only take over if it stops.
      </p>
    </Panel>
  );
}
