import { useQuery } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { api, MillraceError, reading } from '../../api/client';
import {
  Crumb,
  deleteAction,
  DialogButton,
  Empty,
  Facts,
  Id,
  Loaded,
  Menu,
  Notice,
  PageHeader,
  Panel,
  Stat,
  Stats,
  Time,
} from '../../components';
import { formatCount, plural } from '../../lib/format';
import { useSession } from '../session/session';
import { DeliveryTable, OpenedDelivery } from '../subscriptions/deliveries/delivery-table';
import { SubscriptionList } from '../subscriptions/list/subscription-list';
import { titleOf } from '../subscriptions/title';
import { DeleteDialog, DeletionPanel, ReleaseDialog } from './deletion';
import { PortalLinkDialog } from './portal-link-dialog';
import {
  endpointsOf,
  hasMetadata,
  QUERY_KEY,
  REFRESH_MS,
  TenantChip,
  useManagesTenants,
  type Tenant,
} from './tenant';
import { NeedsTenants } from './tenant-access';
import { TenantDialog } from './tenant-dialog';

const LAST_DELIVERIES = 10;

/** The tenant, or null if it is not registered. Such a tenant can still have subscriptions. */
async function readTenant(id: string, signal: AbortSignal): Promise<Tenant | null> {
  try {
    return await api('GET', '/v1/tenants/{id}', { params: { id }, signal });
  } catch (error) {
    if (error instanceof MillraceError && error.code === 'TENANTS.NOT_FOUND') return null;
    throw error;
  }
}

function Actions({ id, tenant }: { id: string; tenant: Tenant | null }) {
  const isAdmin = useSession().can('admin');
  if (tenant && tenant.status !== 'active')
    return (
      isAdmin &&
      tenant.status === 'deleted' && (
        <DialogButton dialog={(close) => <ReleaseDialog id={id} onClose={close} />}>
          Release the id
        </DialogButton>
      )
    );
  return (
    <>
      <DialogButton
        variant="primary"
        icon="external"
        dialog={(close) => <PortalLinkDialog id={id} onClose={close} />}
      >
        Open the portal
      </DialogButton>
      <Menu
        items={[
          {
            label: tenant ? 'Edit' : 'Register',
            icon: 'edit',
            dialog: (close) => (
              <TenantDialog id={id} stored={tenant ?? undefined} onClose={close} />
            ),
          },
          isAdmin && deleteAction((close) => <DeleteDialog id={id} onClose={close} />),
        ]}
      />
    </>
  );
}

function Figures(tenant: Tenant) {
  const { activity, limits } = tenant;
  const rate = limits.eventsPerSecond;
  return (
    <Stats>
      <Stat label="Endpoints" value={endpointsOf(tenant)} />
      <Stat label="Rate limit" value={rate === null ? 'None' : `${formatCount(rate)}/s`} />
      <Stat label="Last event" value={<Time value={activity?.lastPublishedAt} relative />} />
      <Stat label="Last delivery" value={<Time value={activity?.lastDeliveredAt} relative />} />
    </Stats>
  );
}

/** The figures count all of a tenant's endpoints, but its own key may see fewer. */
function HiddenEndpoints({ id, health }: Tenant) {
  const query = { tenant: id, kind: 'webhook', limit: 1 } as const;
  const { data } = useQuery({
    queryKey: [QUERY_KEY, 'endpoints', id, health?.endpoints],
    queryFn: reading('/v1/activity/subscriptions', { query }),
    enabled: useSession().tenant !== null,
  });
  if (!data || !health || data.total >= health.endpoints) return null;
  return (
    <Notice title={`Your key sees ${data.total} of ${plural(health.endpoints, 'endpoint')}.`}>
      Ask an admin for a key that names all of their topics. For endpoints from the portal, those
      are the portal's topics, and the key must have the scope inspect, browse or operate, but not
      manage.
    </Notice>
  );
}

function LastDeliveries({ id }: { id: string }) {
  const query = { tenant: id, limit: LAST_DELIVERIES };
  const attempts = useQuery({
    queryKey: [QUERY_KEY, 'attempts', id],
    queryFn: reading('/v1/activity/attempts', { query }),
  });
  // Without it, the rows show the subscriptions' ids.
  const subscriptions = useQuery({
    queryKey: [QUERY_KEY, 'subscriptions', id],
    queryFn: reading('/v1/activity/subscriptions', { query: { tenant: id } }),
  });
  const titles = new Map(subscriptions.data?.data.map((row) => [row.id, titleOf(row)]));
  return (
    <Panel title="Last attempts">
      <Loaded query={attempts} what="the deliveries">
        {({ data }) => (
          <DeliveryTable
            label="Last attempts"
            rows={data}
            titles={titles}
            empty={<Empty icon="webhook" title="There are no attempts to show." />}
          />
        )}
      </Loaded>
      <OpenedDelivery />
    </Panel>
  );
}

function Details({ id, tenant }: { id: string; tenant: Tenant | null }) {
  const isAdmin = useSession().can('admin');
  if (tenant && tenant.status !== 'active')
    return (
      <>
        <Notice tone="warn" title="This tenant is deleted.">
          Millrace refuses its id until an admin releases it.
        </Notice>
        {isAdmin && <DeletionPanel id={id} />}
      </>
    );
  return (
    <>
      {tenant ? (
        <Figures {...tenant} />
      ) : (
        <Notice tone="info" title="This tenant is not registered.">
          Events and subscriptions can still name it. Register it to give it a name and limits.
        </Notice>
      )}
      {tenant && <HiddenEndpoints {...tenant} />}
      <Panel title="Subscriptions">
        <SubscriptionList tenant={id} />
      </Panel>
      <LastDeliveries id={id} />
      {hasMetadata(tenant) && (
        <Panel title="Metadata">
          <Facts facts={tenant?.metadata ?? {}} />
        </Panel>
      )}
    </>
  );
}

/** One tenant: its figures, subscriptions and last attempts, or the progress of its deletion. */
export function TenantPage() {
  const { id } = useParams({ from: '/app/tenants/$id' });
  const manages = useManagesTenants();
  const query = useQuery({
    queryKey: [QUERY_KEY, 'one', id],
    queryFn: ({ signal }) => readTenant(id, signal),
    enabled: useSession().readsTenants,
    refetchInterval: ({ state }) => (state.data?.status === 'deleting' ? 1_000 : REFRESH_MS),
    gcTime: 0,
  });
  const tenant = query.data;
  return (
    <>
      <PageHeader
        title={tenant?.name ?? id}
        crumbs={<Crumb to="/tenants">Tenants</Crumb>}
        badges={tenant && <TenantChip {...tenant} />}
        description={tenant?.name && <Id value={id} />}
        actions={manages && tenant !== undefined && <Actions id={id} tenant={tenant} />}
      />
      <NeedsTenants>
        <Loaded query={query} what="the tenant">
          {(found) => <Details id={id} tenant={found} />}
        </Loaded>
      </NeedsTenants>
    </>
  );
}
