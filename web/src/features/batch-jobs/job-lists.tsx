import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { reading, type Schemas } from '../../api/client';
import { Chip, ChoiceField, Empty, PagedTable, Panel, type Column } from '../../components';
import { useParam } from '../../hooks/use-param';
import { formatBytes, formatCount } from '../../lib/format';
import { Hidden } from '../session/needs-scope';
import { useSession } from '../session/session';
import { QUERY_KEY, type Job } from './job';

type Slice = Schemas['SliceView'];

const limit = 20;
const STATUSES = { pending: 'Waiting', leased: 'Running', done: 'Done', failed: 'Failed' };
const TONES = { pending: 'neutral', leased: 'info', done: 'good', failed: 'bad' } as const;

const SLICE_COLUMNS: Column<Slice>[] = [
  { header: 'Slice', cell: ({ number }) => number },
  { header: 'Status', cell: ({ status }) => <Chip tone={TONES[status]}>{STATUSES[status]}</Chip> },
  {
    header: 'Outcome',
    wide: true,
    cell: ({ error, result }) => {
      const text = error ?? (result === null ? '–' : JSON.stringify(result));
      return <span title={text}>{text}</span>;
    },
  },
  { header: 'Gaps', cell: ({ gaps }) => gaps.map(({ reason }) => reason).join(', ') || '–' },
  { header: 'Partition', numeric: true, secondary: true, cell: ({ partition }) => partition },
  {
    header: 'Offsets',
    numeric: true,
    secondary: true,
    cell: ({ fromOffset, toOffset }) => `${fromOffset}–${toOffset - 1}`,
  },
];

const FILE_COLUMNS: Column<Schemas['ExportFileView']>[] = [
  { header: 'File', wide: true, cell: ({ name, url }) => <code title={url}>{name}</code> },
  { header: 'Events', numeric: true, cell: ({ events }) => formatCount(events) },
  { header: 'Size', numeric: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
];

/** A job's slices. The list follows the job's counts. */
export function Slices({ id, slices: counts }: Job) {
  const [status] = useParam('status');
  const { can } = useSession();
  const [cursor] = useParam('cursor');
  const query = { status: status as Slice['status'], cursor, limit };
  const slices = useQuery({
    queryKey: [QUERY_KEY, 'slices', id, query, counts],
    queryFn: reading('/v1/batch-jobs/{id}/slices', { params: { id }, query }),
    placeholderData: keepPreviousData,
  });
  return (
    <Panel
      title="Slices"
      actions={<ChoiceField label="Status" param="status" options={STATUSES} />}
    >
      {!can('readOutcomes') && <Hidden what="Results and error texts" />}
      <PagedTable
        query={slices}
        what="the slices"
        label="Slices"
        columns={SLICE_COLUMNS}
        rowKey={({ number }) => number}
        empty={<Empty title="No slices found." />}
      />
    </Panel>
  );
}

/** The files that an export has written. The list follows the job's progress. */
export function Files({ id, slices, offsets }: Job) {
  const [cursor] = useParam('files');
  const query = { cursor, limit };
  const files = useQuery({
    queryKey: [QUERY_KEY, 'files', id, query, slices, offsets],
    queryFn: reading('/v1/batch-jobs/{id}/files', { params: { id }, query }),
    placeholderData: keepPreviousData,
  });
  return (
    <Panel title="Files">
      <PagedTable
        query={files}
        what="the files"
        param="files"
        label="Files"
        columns={FILE_COLUMNS}
        rowKey={({ name }) => name}
        empty={<Empty title="No files have been written." />}
      />
    </Panel>
  );
}
