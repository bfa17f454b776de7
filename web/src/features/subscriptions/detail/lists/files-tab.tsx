import { api, type ResponseOf } from '../../../../api/client';
import { CopyButton, Empty, Panel, Time, type Column } from '../../../../components';
import { formatBytes, formatCount } from '../../../../lib/format';
import { IfAble } from '../../../session/needs-scope';
import { List, useList } from './list';
import { offsetRange } from './offset-range';

type WrittenFile = ResponseOf<'GET', '/v1/subscriptions/{id}/files'>['data'][number];

const columns: Column<WrittenFile>[] = [
  {
    header: 'File',
    wide: true,
    cell: ({ url }) => (
      <span className="mono" title={url}>
        {url}
      </span>
    ),
  },
  { header: 'Written', cell: ({ writtenAt }) => <Time value={writtenAt} /> },
  { header: 'Partition', numeric: true, secondary: true, cell: ({ partition }) => partition },
  { header: 'Offsets', numeric: true, cell: offsetRange },
  { header: 'Events', numeric: true, cell: ({ events }) => formatCount(events) },
  { header: 'Size', numeric: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
  {
    header: 'Copy',
    hideHeader: true,
    cell: ({ url }) => (
      <IfAble to="manage">
        <CopyButton text={url} label="Copy the URL" />
      </IfAble>
    ),
  },
];

/** The files of a batch subscription. */
export function FilesTab() {
  const list = useList(
    ['files'],
    (request) => api('GET', '/v1/subscriptions/{id}/files', request),
    // Hidden URLs are all alike.
    (file: WrittenFile) => [file.url, file.partition, offsetRange(file), file.writtenAt].join(),
  );
  return (
    <Panel title="Files" description="Oldest first.">
      <List
        list={list}
        label="Files"
        columns={columns}
        empty={
          <Empty icon="file" title="There are no files yet.">
            Millrace writes a file when a batch reaches one of its limits, or when you flush.
          </Empty>
        }
      />
    </Panel>
  );
}
