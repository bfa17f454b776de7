import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { Empty, Loaded, PageHeader, Panel } from '../../components';
import { ClusterNotice } from '../cluster/notices';
import { useSession } from '../session/session';
import { DeadLetters } from '../subscriptions/health';
import { ActivityPlots } from './activity-plots';
import { FirstSteps } from './first-steps';
import { Notifications } from './notifications';
import { HealthCounts, OverviewFigures } from './overview-figures';
import { BusiestTopics, Trouble } from './overview-lists';
import { overviewQuery } from './queries';
import { RangeSelect } from './range';

function Panels() {
  const query = useQuery(overviewQuery);
  const { data } = query;
  const { can } = useSession();
  const manages = can('manage');
  const isNew = manages && data?.subscriptions === 0;
  if (isNew && data.topics === 0 && !query.error) return <FirstSteps overview={data} />;
  return (
    <>
      <Loaded query={query} what="the overview">
        {(overview) => <OverviewFigures overview={overview} />}
      </Loaded>
      {data && <Trouble overview={data} />}
      {data?.notificationsTopic && can('findEvents') && (
        <Notifications topic={data.notificationsTopic} />
      )}
      {manages && data && data.subscriptions <= 1 && data.groups === 0 && (
        <FirstSteps overview={data} />
      )}
      <ActivityPlots rangeAbove />
      {data && <BusiestTopics flows={data.flows} />}
    </>
  );
}

function Actions() {
  const { data } = useQuery(overviewQuery);
  return (
    <div className="overview-actions row">
      {data && <HealthCounts counts={data.health} />}
      <DeadLetters count={data?.deadLetters} />
      <RangeSelect />
    </div>
  );
}

/** What flows in and out, what fails and what lags. */
export function StartPage() {
  const { can, tenant } = useSession();
  return (
    <>
      <PageHeader
        title="Overview"
        description={tenant !== null && `For the tenant ${tenant}`}
        actions={can('inspect') && <Actions />}
      />
      {can('admin') && <ClusterNotice />}
      {can('inspect') ? (
        <Panels />
      ) : (
        <Panel>
          <Empty
            title="This key is not allowed to see the overview."
            action={
              can('findEvents') && (
                <Link to="/topics" className="button">
                  Browse events
                </Link>
              )
            }
          >
            The overview needs the scope <code>manage</code> or <code>inspect</code>.
          </Empty>
        </Panel>
      )}
    </>
  );
}
