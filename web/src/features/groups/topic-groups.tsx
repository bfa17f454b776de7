import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { reading } from '../../api/client';
import { ListNotice, Loaded, Notice, Pager, Panel, Table } from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { GROUP_COLUMNS, REFRESH_MS, type Group } from './group';

/** The page's `sort` belongs to its list of subscriptions. */
const COLUMNS = GROUP_COLUMNS.filter(({ header }) => header !== 'Topics').map((column) => ({
  ...column,
  sort: undefined,
}));

function GroupTable({ latest, view }: { latest: readonly Group[]; view: string }) {
  const { rows, ...changes } = useSteadyRows(latest, ({ id }) => id, view);
  return (
    <>
      <Table
        label="Consumer groups"
        columns={COLUMNS}
        rows={rows}
        rowKey={({ id }) => id}
        empty={
          <p className="muted small">
            No consumer group reads this topic, among those that Millrace's Kafka user may describe.
          </p>
        }
      />
      <ListNotice {...changes} />
    </>
  );
}

/** The consumer groups of a topic, worst first. Its pages use the parameter `groups`. */
export function TopicGroups({ topic }: { topic: string }) {
  const [cursor] = useParam('groups');
  const query = useQuery({
    queryKey: ['activity', 'groups', topic, cursor],
    queryFn: reading('/v1/activity/groups', {
      query: { topic, cursor, sort: 'state', order: 'desc' },
    }),
    placeholderData: keepPreviousData,
    refetchInterval: REFRESH_MS,
    gcTime: 0,
  });
  return (
    <Panel
      title="Consumer groups"
      description="The services that read this topic with a Kafka client."
    >
      <Loaded query={query} what="the consumer groups">
        {({ data, omissions }) => (
          <>
            {omissions.length > 0 && <Notice tone="warn">{omissions.join(' ')}</Notice>}
            <GroupTable latest={data} view={query.isPlaceholderData ? '' : `page ${cursor}`} />
          </>
        )}
      </Loaded>
      <Pager param="groups" nextCursor={query.data?.nextCursor} />
    </Panel>
  );
}
