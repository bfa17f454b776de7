import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { api } from '../../api/client';
import {
  ChoiceField,
  CreateButton,
  Empty,
  Name,
  PagedTable,
  PageHeader,
  Time,
  TopicLink,
  type Column,
} from '../../components';
import { curl } from '../../lib/curl';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { JobChips, progressOf, QUERY_KEY, REFRESH_MS, STATUSES, type Job } from './job';
import { JobDialog } from './job-dialog';

const COLUMNS: Column<Job>[] = [
  {
    header: 'Batch job and topic',
    wide: true,
    cell: ({ id, name, tenant, topic }) => (
      <Name
        title={
          <Link to="/batch-jobs/$id" params={{ id }}>
            {name ?? id}
          </Link>
        }
        detail={tenant}
        below={<TopicLink topic={topic} />}
      />
    ),
  },
  { header: 'Status', cell: (job) => <JobChips {...job} /> },
  { header: 'Output', secondary: true, cell: ({ files }) => (files ? 'Files' : 'Workers') },
  { header: 'Progress', numeric: true, cell: progressOf },
  {
    header: 'Created',
    numeric: true,
    cell: ({ createdAt }) => <Time value={createdAt} relative />,
  },
];

const EXAMPLE = { topic: 'orders', files: { url: 'file:exports' } };

const NoJobs = () => (
  <Empty
    title="There are no batch jobs yet."
    icon="box"
    code={curl('POST', '/v1/batch-jobs', EXAMPLE)}
  >
    A batch job exports a range of a topic's events, or shares it among your workers.
  </Empty>
);

function Jobs() {
  const { status, cursor } = useSearch({ from: '/app/batch-jobs' });
  const query = { status: status as Job['status'], cursor, limit: 50 };
  const jobs = useQuery({
    queryKey: [QUERY_KEY, 'list', query],
    queryFn: ({ signal }) => api('GET', '/v1/batch-jobs', { query, signal }),
    placeholderData: keepPreviousData,
    refetchInterval: ({ state }) =>
      state.data?.data.some((job) => job.status === 'running') ? REFRESH_MS : false,
  });
  return (
    <>
      <div className="toolbar">
        <ChoiceField label="Status" param="status" options={STATUSES} />
      </div>
      <PagedTable
        query={jobs}
        what="the batch jobs"
        label="Batch jobs"
        columns={COLUMNS}
        rowKey={({ uid }) => uid}
        empty={
          status || cursor ? <Empty icon="search" title="No batch job matches." /> : <NoJobs />
        }
      />
    </>
  );
}

/** The batch jobs that the key may see. */
export function JobsPage() {
  return (
    <>
      <PageHeader
        title="Batch jobs"
        actions={
          useSession().can('manage') && (
            <CreateButton dialog={(close) => <JobDialog onClose={close} />}>
              New batch job
            </CreateButton>
          )
        }
      />
      <NeedsScope to="inspect">
        <Jobs />
      </NeedsScope>
    </>
  );
}
