import { useQuery } from '@tanstack/react-query';
import { getRouteApi } from '@tanstack/react-router';
import { api, reading } from '../../api/client';
import { Checkbox, Empty, Failure, PageHeader, SearchField } from '../../components';
import { useSetParams } from '../../hooks/use-param';
import { LiveList } from '../cluster/live-list';
import { GROUP_COLUMNS } from './group';
import { MuteButton, NeedsGroups } from './group-actions';

const route = getRouteApi('/app/groups');

/** A pattern can silence groups that nobody has seen yet, so the list always shows them. */
function MutedPatterns() {
  const { data, error } = useQuery({
    queryKey: ['activity', 'muted patterns'],
    queryFn: reading('/v1/activity/groups', { query: { limit: 1 } }),
  });
  return (
    <>
      {data?.mutedPatterns.map((pattern) => (
        <div key={pattern} className="row small">
          <span>
            All groups that match <code>{pattern}</code> are muted.
          </span>
          <MuteButton id={pattern} muted small />
        </div>
      ))}
      <Failure error={error} title="Could not load the muted patterns." />
    </>
  );
}

/** All consumer groups that the key sees, worst first. */
export function GroupsPage() {
  const { q, owner } = route.useSearch();
  const setParams = useSetParams();
  return (
    <>
      <PageHeader
        title="Consumer groups"
        description="The services that read your topics with a Kafka client."
      />
      <NeedsGroups what="consumer groups">
        <search className="toolbar">
          <SearchField label="Group name" />
          <Checkbox
            label="Show Millrace's own"
            checked={owner === 'millrace'}
            onChange={(isOn) => setParams({ owner: isOn ? 'millrace' : undefined })}
          />
        </search>
        <LiveList
          label="Consumer groups"
          load={(request) => api('GET', '/v1/activity/groups', request)}
          filters={{ q, owner }}
          columns={GROUP_COLUMNS}
          rowKey={({ id }) => id}
          defaultSort="-state"
          empty={
            <Empty icon="grid" title="No group matches.">
              A service appears here when it reads a registered topic, and Millrace's Kafka user may
              describe its group.
            </Empty>
          }
        />
        <MutedPatterns />
      </NeedsGroups>
    </>
  );
}
