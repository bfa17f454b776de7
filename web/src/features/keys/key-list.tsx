import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { Empty, Menu, PagedTable, Time, type Column } from '../../components';
import { useParam } from '../../hooks/use-param';
import { curl } from '../../lib/curl';
import { usePanel } from '../events/event-name';
import { KeyPanel } from './key-panel';
import { keysQuery, type Key } from './queries';
import { RevokeDialog } from './revoke-dialog';
import { Expiry, Limit, Scopes, Topics } from './rights';

/** A key can name dozens. Its panel has them all. */
const few = (names: string[] | null) =>
  names && names.length > 2 ? [names[0]!, `and ${names.length - 1} more`] : names;

const columns = (revoke: (id: string) => void, cursor?: string): Column<Key>[] => [
  {
    header: 'Id',
    cell: ({ id }) => (
      <Link to="/keys" search={{ key: id, cursor }} resetScroll={false}>
        {id}
      </Link>
    ),
  },
  { header: 'Scopes', cell: ({ scopes }) => <Scopes scopes={scopes} /> },
  { header: 'Tenant', wide: true, cell: ({ tenant }) => <Limit names={tenant} /> },
  { header: 'Topics', wide: true, cell: (key) => <Topics {...key} topics={few(key.topics)} /> },
  {
    header: 'Subscriptions',
    wide: true,
    secondary: true,
    cell: ({ subscriptions }) => <Limit names={few(subscriptions)} />,
  },
  { header: 'Expires', cell: (key) => <Expiry {...key} /> },
  { header: 'Last used', cell: ({ lastUsedAt }) => <Time value={lastUsedAt} relative /> },
  {
    header: 'Actions',
    hideHeader: true,
    cell: ({ id }) => (
      <Menu
        label={`Actions of ${id}`}
        items={[{ label: 'Revoke', icon: 'trash', danger: true, onAction: () => revoke(id) }]}
      />
    ),
  },
];

/** All stored keys. It needs the scope `admin`. */
export function KeyList() {
  const [cursor] = useParam('cursor');
  const [opened, close] = usePanel('key');
  const keys = useQuery(keysQuery(cursor));
  const [revoking, setRevoking] = useState<string>();
  const empty = cursor ? (
    <Empty title="There are no more keys." />
  ) : (
    <Empty
      title="There are no keys yet."
      icon="key"
      code={curl('POST', '/v1/keys', { id: 'shop', scopes: ['publish'], topics: ['orders'] })}
    >
      Give each program and each person a key with only the permissions they need. The
      installation's admin key is not listed.
    </Empty>
  );
  return (
    <>
      <PagedTable
        query={keys}
        what="the keys"
        label="Keys"
        columns={columns(setRevoking, cursor)}
        rowKey={({ id }) => id}
        selectedKey={opened}
        empty={empty}
      />
      {revoking && <RevokeDialog id={revoking} onClose={() => setRevoking(undefined)} />}
      {opened && <KeyPanel id={opened} onClose={close} />}
    </>
  );
}
