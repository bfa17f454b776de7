import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import {
  ChoiceField,
  Empty,
  JsonView,
  Name,
  PagedTable,
  PageHeader,
  SearchField,
  SidePanel,
  Time,
  type Closable,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { mentionOf } from '../labels/labels';
import { NeedsScope } from '../session/needs-scope';
import { auditQuery, type Entry } from './queries';

const ACTIONS: Record<Entry['action'], string> = {
  'key.created': 'Created a key',
  'key.revoked': 'Revoked a key',
  'key.confirmed': 'Confirmed a restored key',
  'sign-in.started': 'Signed in',
  'sign-in.ended': 'Signed a person out',
  'tenant.created': 'Registered a tenant',
  'tenant.changed': 'Changed a tenant',
  'tenant.deleted': 'Deleted a tenant',
  'tenant.released': "Released a tenant's id",
  'portal-link.created': 'Created a portal link',
  'portal-link.used': 'Opened the portal',
  'encryption-key.rotated': 'Started re-encryption',
  'encryption-key.retired': 'Retired an encryption key',
  'topic.created': 'Created a topic',
  'topic.rejected': 'Kafka rejected a new topic',
  'topic.changed': 'Changed a topic',
  'topic.deleted': 'Deleted a topic',
  'schema.changed': 'Changed a schema',
  'schema.deleted': 'Deleted a schema',
  'subscription.created': 'Created a subscription',
  'subscription.changed': 'Changed a subscription',
  'subscription.paused': 'Paused a subscription',
  'subscription.resumed': 'Resumed a subscription',
  'subscription.sought': 'Replayed or skipped events',
  'subscription.purged': 'Purged a queue',
  'subscription.redriven': 'Retried dead jobs or deliveries',
  'subscription.resent': 'Resent events',
  'subscription.retried': 'Retried waiting events',
  'subscription.flushed': 'Flushed files',
  'subscription.deleted': 'Deleted a subscription',
  'dead-letter.deleted': 'Deleted a dead job or delivery',
  'dead-letters.deleted': 'Deleted dead jobs or deliveries',
  'dead-letters.expired': 'Deleted expired dead jobs or deliveries',
  'message.cancelled': 'Cancelled a job',
  'message.rejected': 'Rejected a job',
  'secret.read': 'Read a secret',
  'secret.rotated': 'Rotated a secret',
  'payloads.read': 'Read payloads',
  'schedule.created': 'Created a schedule',
  'schedule.changed': 'Changed a schedule',
  'schedule.paused': 'Paused a schedule',
  'schedule.resumed': 'Resumed a schedule',
  'schedule.deleted': 'Deleted a schedule',
  'source.created': 'Created a source',
  'source.changed': 'Changed a source',
  'source.deleted': 'Deleted a source',
  'job.created': 'Created a batch job',
  'job.retried': 'Retried a batch job',
  'job.cancelled': 'Cancelled a batch job',
  'job.deleted': 'Deleted a batch job',
  'scheduled-event.retried': 'Retried or moved a scheduled event',
  'scheduled-event.deleted': 'Deleted a scheduled event',
  'scheduled-events.expired': 'Deleted expired scheduled events',
  'group.muted': 'Muted a consumer group',
  'group.unmuted': 'Unmuted a consumer group',
  'database.failed-over': 'Postgres failed over',
  'change.lost': 'Postgres lost a change',
};

function detailsOf({ details: { fields = [], settings = [], ...others }, subject }: Entry): string {
  const about =
    subject.type === 'subscription' ? 'any' : subject.type === 'topic' ? 'topic' : undefined;
  const groups = settings.map((path) => path.split('.')[0]);
  const paths = [...fields.filter((field) => !groups.includes(field)), ...settings];
  const changed = new Set(paths.map((path) => mentionOf(path, about)?.label.split(':')[0] ?? path));
  return Object.entries({ ...others, ...(changed.size > 0 && { changed: [...changed] }) })
    .map(([name, value]) => `${name}: ${[value].flat().join(', ')}`)
    .join('; ');
}

const COLUMNS: Column<Entry>[] = [
  {
    header: 'Time',
    cell: ({ at }) => (
      <span className="muted">
        <Time value={at} />
      </span>
    ),
  },
  {
    header: 'Who',
    cell: ({ actor }) => (
      <span className={actor ? undefined : 'muted'}>
        {actor?.person ?? actor?.keyId ?? 'The operator'}
      </span>
    ),
  },
  { header: 'Action', cell: ({ action }) => ACTIONS[action] },
  { header: 'Subject', cell: ({ subject }) => <Name title={subject.id} /> },
  { header: 'Tenant', cell: ({ subject }) => subject.tenant },
  {
    header: 'Details',
    wide: true,
    secondary: true,
    cell: (entry) => (
      <span className="muted" title={detailsOf(entry)}>
        {detailsOf(entry)}
      </span>
    ),
  },
];

function EntryPanel({ entry, onClose }: Closable & { entry: Entry }) {
  return (
    <SidePanel title={ACTIONS[entry.action]} subtitle={entry.subject.id} onClose={onClose}>
      <JsonView label="The entry" value={entry} />
    </SidePanel>
  );
}

function Entries() {
  const [action] = useParam('action');
  const [keyId] = useParam('keyId');
  const [person] = useParam('person');
  const [subject] = useParam('subject');
  const [cursor] = useParam('cursor');
  const [opened, open] = useState<Entry>();
  const entries = useQuery(
    auditQuery({ action: action as Entry['action'] | undefined, keyId, person, subject, cursor }),
  );
  return (
    <>
      <div className="toolbar">
        <ChoiceField label="Action" param="action" options={ACTIONS} />
        <SearchField label="Person" param="person" placeholder="Exact name" />
        <SearchField label="Key" param="keyId" placeholder="Exact key id" />
        <SearchField label="Subject" param="subject" placeholder="Exact subject id" />
      </div>
      <PagedTable
        query={entries}
        what="the audit log"
        label="Audit log"
        columns={COLUMNS}
        rowKey={({ id }) => id}
        onRowClick={open}
        selectedKey={opened?.id}
        empty={<Empty title="No entries found." icon="list" />}
      />
      {opened && <EntryPanel entry={opened} onClose={() => open(undefined)} />}
    </>
  );
}

/** Who has changed something or read a secret. */
export function AuditPage() {
  return (
    <>
      <PageHeader title="Audit log" description="Who changed what, and who read a secret." />
      <NeedsScope to="manage">
        <Entries />
      </NeedsScope>
    </>
  );
}
