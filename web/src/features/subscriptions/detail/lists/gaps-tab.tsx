import { api, type ResponseOf } from '../../../../api/client';
import { Empty, Panel, Time, type Column } from '../../../../components';
import { partitionName } from '../partition-name';
import { List, useList } from './list';
import { offsetRange } from './offset-range';

type Gap = ResponseOf<'GET', '/v1/subscriptions/{id}/gaps'>['data'][number];

const REASONS: Record<Gap['reason'], string> = {
  expired: 'The events expired before the subscription read them.',
  truncated: 'Kafka lost the end of the partition.',
  deleted: 'The topic was deleted.',
  unreadable: 'The stored events are damaged, or have an unknown format.',
  withheld:
    "Their headers look copied, so they may be another tenant's. If they are right, let the topic trust them, and replay.",
};

const columns: Column<Gap>[] = [
  { header: 'Detected', cell: ({ at }) => <Time value={at} /> },
  { header: 'Reason', cell: ({ reason }) => REASONS[reason] },
  { header: 'Partition', numeric: true, cell: partitionName },
  { header: 'Offsets', numeric: true, cell: offsetRange },
];

/** The events that the subscription has missed. */
export function GapsTab() {
  const list = useList(
    ['gaps'],
    (request) => api('GET', '/v1/subscriptions/{id}/gaps', request),
    (gap: Gap) => JSON.stringify(gap),
  );
  return (
    <Panel
      title="Gaps"
      description="Events that were gone or unreadable when the subscription reached them, oldest first."
    >
      <List
        list={list}
        label="Gaps"
        columns={columns}
        empty={
          <Empty icon="check" title="There are no gaps.">
            The topic had every event that the subscription has reached.
          </Empty>
        }
      />
    </Panel>
  );
}
