import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { Schemas } from '../../api/client';
import {
  Badge,
  Button,
  Empty,
  Loaded,
  Pager,
  Panel,
  Table,
  Time,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { keysQuery } from './queries';
import { RevokeDialog } from './revoke-dialog';
import { Limit, Scopes } from './rights';

type Key = Schemas['KeyView'];

/** A key that names only subscriptions can read no topic. */
function Topics({ topics, subscriptions, scopes }: Key) {
  if (topics !== null || subscriptions === null) return <Limit names={topics} />;
  return scopes.includes('publish') ? 'All, only to publish' : 'None';
}

function Expiry({ expiresAt, status }: Key) {
  if (expiresAt === null) return <span className="muted">Never</span>;
  return (
    <span className="row">
      <Time value={expiresAt} />
      {status !== 'active' && <Badge tone={status === 'expired' ? 'bad' : 'warn'}>{status}</Badge>}
    </span>
  );
}

const columns = (revoke: (id: string) => void): Column<Key>[] => [
  { header: 'Id', cell: ({ id }) => <strong>{id}</strong> },
  { header: 'Scopes', cell: ({ scopes }) => <Scopes scopes={scopes} /> },
  { header: 'Tenant', cell: ({ tenant }) => <Limit names={tenant} /> },
  { header: 'Topics', cell: (key) => <Topics {...key} /> },
  { header: 'Subscriptions', cell: ({ subscriptions }) => <Limit names={subscriptions} /> },
  { header: 'Created', cell: ({ createdAt }) => <Time value={createdAt} /> },
  { header: 'Expires', cell: (key) => <Expiry {...key} /> },
  { header: 'Last used', cell: ({ lastUsedAt }) => <Time value={lastUsedAt} relative /> },
  {
    header: 'Actions',
    hideHeader: true,
    cell: ({ id }) => (
      <Button aria-label={`Revoke ${id}`} onClick={() => revoke(id)}>
        Revoke
      </Button>
    ),
  },
];

/** All stored keys. It needs the scope `admin`. */
export function KeyList() {
  const [cursor] = useParam('cursor');
  const keys = useQuery(keysQuery(cursor));
  const [revoking, setRevoking] = useState<string>();
  const empty = cursor ? (
    <Empty title="There are no more keys." />
  ) : (
    <Empty title="There are no keys yet.">
      Create one for daily work, and keep the admin key in a safe place.
    </Empty>
  );
  return (
    <Panel title="All keys" description="The installation's admin key is not in this list.">
      <Loaded query={keys} what="the keys">
        {({ data }) => (
          <Table
            label="Keys"
            columns={columns(setRevoking)}
            rows={data}
            rowKey={({ uid }) => uid}
            empty={empty}
          />
        )}
      </Loaded>
      <Pager nextCursor={keys.data?.nextCursor} />
      {revoking && <RevokeDialog id={revoking} onClose={() => setRevoking(undefined)} />}
    </Panel>
  );
}
