import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { api } from '../../api/client';
import { Panel, Table, type Column } from '../../components';
import { withLabels } from '../labels/labels';

interface Failing {
  uid: string;
  link: ReactNode;
  reason: string | null;
}

/** One page of each list, seldom: Millrace computes the next runs of every schedule in it. */
const query = { limit: 500 };
const REFRESH_MS = 60_000;

const COLUMNS: Column<Failing>[] = [
  { header: 'Source or schedule', cell: ({ link }) => link },
  { header: 'Reason', cell: ({ reason }) => withLabels(reason ?? '') },
];

async function failingSources(signal: AbortSignal): Promise<Failing[]> {
  const { data } = await api('GET', '/v1/sources', { query: { ...query, sort: 'health' }, signal });
  return data
    .filter(({ health }) => health.state === 'failing')
    .map(({ uid, id, health }) => ({
      uid,
      link: (
        <Link to="/sources/$id" params={{ id }}>
          Source {id}
        </Link>
      ),
      reason: health.message,
    }));
}

async function failingSchedules(signal: AbortSignal): Promise<Failing[]> {
  const { data } = await api('GET', '/v1/schedules', { query, signal });
  return data.flatMap(({ uid, id, topic, lastRun }) =>
    lastRun?.error
      ? {
          uid,
          link: (
            <Link to="/schedules" search={{ topic }}>
              Schedule {id}
            </Link>
          ),
          reason: lastRun.error.message,
        }
      : [],
  );
}

/** An installation may lack the module. If a list cannot be read, its own page says why. */
const useFailing = (kind: string, read: (signal: AbortSignal) => Promise<Failing[]>) =>
  useQuery({
    queryKey: [kind, { failing: true }],
    queryFn: ({ signal }) => read(signal),
    refetchInterval: REFRESH_MS,
    structuralSharing: false,
  }).data ?? [];

/** The failing sources, and the schedules whose last run has failed, if there are any. */
export function FailingPublishers() {
  const rows = [
    ...useFailing('sources', failingSources),
    ...useFailing('schedules', failingSchedules),
  ];
  if (rows.length === 0) return null;
  const title = 'Failing sources and schedules';
  return (
    <Panel title={title}>
      <Table label={title} columns={COLUMNS} rows={rows} rowKey={({ uid }) => uid} />
    </Panel>
  );
}
