import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import {
  Checkbox,
  Chip,
  ConfirmRequest,
  Loaded,
  Panel,
  Table,
  type Closable,
  type Column,
} from '../../components';
import { formatCount } from '../../lib/format';
import { QUERY_KEY } from './tenant';

type Props = Closable & { id: string };

/** Asks for the tenant's id, and starts its deletion. */
export function DeleteDialog({ id, onClose }: Props) {
  return (
    <ConfirmRequest
      title="Delete the tenant?"
      action="Delete the tenant"
      danger
      mustType={id}
      send={() => api('DELETE', '/v1/tenants/{id}', { params: { id } })}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <p>
        This revokes its keys and portal access, and deletes its subscriptions with their jobs and
        deliveries, batch jobs, schedules and sources. You cannot undo this. Its events stay until
        retention ends.
      </p>
    </ConfirmRequest>
  );
}

/** Frees the id of a deleted tenant. */
export function ReleaseDialog({ id, onClose }: Props) {
  const navigate = useNavigate();
  const [force, setForce] = useState(false);
  async function send() {
    await api('POST', '/v1/tenants/{id}/release', { params: { id }, body: { force } });
    await navigate({ to: '/tenants' });
  }
  return (
    <ConfirmRequest
      title="Release the id?"
      action="Release the id"
      danger
      send={send}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <p>A new tenant can then have this id.</p>
      <Checkbox
        label="Release it although its events may remain"
        hint="The id's next owner can read them."
        checked={force}
        onChange={setForce}
      />
    </ConfirmRequest>
  );
}

const COLUMNS: Column<Schemas['TenantDeletionView']['modules'][number]>[] = [
  { header: 'Module', cell: ({ module }) => module },
  {
    header: 'Status',
    cell: ({ status }) =>
      status === 'done' ? <Chip tone="good">Done</Chip> : <Chip tone="info">Running</Chip>,
  },
  { header: 'Last error', wide: true, cell: ({ error }) => error ?? '–' },
  { header: 'Deleted', numeric: true, cell: ({ deleted }) => formatCount(deleted) },
];

/** How far each module is with a tenant's deletion. Needs the scope `admin`. */
export function DeletionPanel({ id }: { id: string }) {
  const deletion = useQuery({
    queryKey: [QUERY_KEY, 'deletion', id],
    queryFn: ({ signal }) => api('GET', '/v1/tenants/{id}/deletion', { params: { id }, signal }),
    refetchInterval: ({ state }) => state.data?.status !== 'done' && 1_000,
  });
  return (
    <Panel title="Deletion">
      <Loaded query={deletion} what="the deletion">
        {({ modules }) => (
          <Table label="Modules" columns={COLUMNS} rows={modules} rowKey={(row) => row.module} />
        )}
      </Loaded>
    </Panel>
  );
}
