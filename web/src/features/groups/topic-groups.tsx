import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../api/client';
import {
  Button,
  Checkbox,
  EventLink,
  Facts,
  Failure,
  ListChanged,
  Loaded,
  Notice,
  Pager,
  Panel,
  Section,
  SidePanel,
  Table,
  Time,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { formatCount, formatSeconds } from '../../lib/format';
import { PanelLink, usePanel } from '../events/event-name';
import { useSession } from '../session/session';
import { GroupChip, type Group } from './group';

const REFRESH_MS = 3_000;
const UNKNOWN = <span className="muted">–</span>;
const TRENDS: Record<Group['lagTrend'], string> = {
  growing: 'Growing',
  steady: 'Steady',
  shrinking: 'Shrinking',
};

const count = (value: number | null) => (value === null ? UNKNOWN : formatCount(value));
const age = ({ lagSeconds }: Group) => (lagSeconds ? formatSeconds(lagSeconds) : UNKNOWN);

const COLUMNS: Column<Group>[] = [
  {
    header: 'Group',
    wide: true,
    cell: ({ id, owner }) =>
      owner === 'millrace' ? (
        id
      ) : (
        <PanelLink param="group" value={id}>
          {id}
        </PanelLink>
      ),
  },
  { header: 'State', cell: (group) => <GroupChip {...group} /> },
  { header: 'Members', numeric: true, cell: ({ members }) => count(members) },
  {
    header: 'Lag',
    numeric: true,
    cell: ({ lag }) => (lag === null ? <span className="muted">No commits</span> : count(lag)),
  },
  { header: 'Oldest waiting', numeric: true, cell: age },
  {
    header: 'Trend',
    secondary: true,
    cell: ({ lag, lagTrend }) => (lag ? TRENDS[lagTrend] : UNKNOWN),
  },
];

const useGroups = (query: { topic: string; owner?: Group['owner']; cursor?: string; q?: string }) =>
  useQuery({
    queryKey: ['activity', 'groups', query],
    queryFn: ({ signal }) =>
      api('GET', '/v1/activity/groups', {
        query: { ...query, sort: 'state', order: 'desc' },
        signal,
      }),
    placeholderData: keepPreviousData,
    refetchInterval: REFRESH_MS,
    gcTime: 0,
  });

function MuteButton({ id, muted }: Group) {
  const client = useQueryClient();
  const change = useMutation({
    mutationFn: () =>
      api('POST', `/v1/activity/groups/{group}/${muted ? 'unmute' : 'mute'}`, {
        params: { group: id },
      }),
    onSuccess: () => client.invalidateQueries({ queryKey: ['activity'] }),
  });
  return (
    <Section title="Alarms">
      <p className="muted small">
        A muted group raises no notification and no alert, in any of its topics.
      </p>
      <div className="row">
        <Button busy={change.isPending} onClick={() => change.mutate()}>
          {muted ? 'Unmute' : 'Mute'}
        </Button>
      </div>
      <Failure error={change.error} />
    </Section>
  );
}

function GroupDetails({ group }: { group: Group }) {
  const { id, topic, message, stoppedAt, losesAt } = group;
  const { can, topics } = useSession();
  return (
    <>
      {message && <p>{message}</p>}
      {stoppedAt.length > 0 && (
        <Section title="Where it is stopped">
          {stoppedAt.map(({ partition, offset }) => (
            <EventLink key={partition} className="button" position={{ topic, partition, offset }}>
              Open the event at {partition}:{offset}
            </EventLink>
          ))}
          <p className="muted small">
            That is the first event after its last commit. The culprit can be a later one of the
            same batch.
          </p>
        </Section>
      )}
      <Facts
        facts={{
          Since: <Time value={group.since} relative />,
          Members: count(group.members),
          Lag: group.lag ? `${formatCount(group.lag)}, ${group.lagTrend}` : count(group.lag),
          'Oldest waiting': age(group),
          'May lose events': losesAt && <Time value={losesAt} relative planned />,
        }}
      />
      {can('admin') && (
        <Link to="/cluster/groups/$group" params={{ group: id }}>
          Show its members and partitions
        </Link>
      )}
      {can('operate') && !topics && <MuteButton {...group} />}
    </>
  );
}

/** It has its own query, because the group need not be on the list's page. */
function GroupPanel({ topic, id, onClose }: { topic: string; id: string; onClose: () => void }) {
  const query = useGroups({ topic, q: id.slice(0, 255) });
  const group = query.data?.data.find((each) => each.id === id);
  return (
    <SidePanel
      title={id}
      subtitle={`Consumer group of ${topic}`}
      badges={group && <GroupChip {...group} />}
      onClose={onClose}
    >
      <Loaded query={query} what="the group">
        {() => (group ? <GroupDetails group={group} /> : <p>It does not read this topic now.</p>)}
      </Loaded>
    </SidePanel>
  );
}

function GroupTable({ latest, view }: { latest: readonly Group[]; view: string }) {
  const { rows, ...changes } = useSteadyRows(latest, ({ id }) => id, view);
  const [opened] = useParam('group');
  return (
    <>
      <Table
        label="Consumer groups"
        columns={COLUMNS}
        rows={rows}
        rowKey={({ id }) => id}
        selectedKey={opened}
        empty={
          <p className="muted small">
            No consumer group reads this topic, among those that Millrace's Kafka user may describe.
          </p>
        }
      />
      <div className="list-notice">
        <ListChanged {...changes} />
      </div>
    </>
  );
}

/** The consumer groups of a topic, worst first. It uses the parameters `group`, `groups` and `owner`. */
export function TopicGroups({ topic }: { topic: string }) {
  const [owner, setOwner] = useParam('owner');
  const [cursor] = useParam('groups');
  const [opened, close] = usePanel('group');
  const showsOwn = owner === 'millrace';
  const query = useGroups(showsOwn ? { topic, owner } : { topic, cursor });
  return (
    <Panel
      title="Consumer groups"
      description="Services that read this topic straight from Kafka."
      actions={
        <Checkbox
          label="Show Millrace's own"
          checked={showsOwn}
          onChange={(isOn) => setOwner(isOn ? 'millrace' : undefined)}
        />
      }
    >
      <Loaded query={query} what="the consumer groups">
        {({ data, omissions }) => (
          <>
            {omissions.length > 0 && <Notice tone="warn">{omissions.join(' ')}</Notice>}
            <GroupTable latest={data} view={query.isPlaceholderData ? '' : `${owner} ${cursor}`} />
          </>
        )}
      </Loaded>
      <Pager param="groups" nextCursor={query.data?.nextCursor} />
      {opened && <GroupPanel topic={topic} id={opened} onClose={close} />}
    </Panel>
  );
}
