import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../../../api/client';
import { ListChanged, Loaded, Panel } from '../../../../components';
import { useSteadyRows } from '../../../../hooks/use-steady-rows';
import { attemptKey, DeliveryTable } from '../../deliveries/delivery-table';
import { NoAttempts } from '../lists/no-attempts';
import { REFRESH_MS, useSubscription } from '../use-subscription';

const SHOWN = 6;

/** The subscription's newest attempts. */
export function LastAttempts() {
  const { id, uid } = useSubscription();
  const query = useQuery({
    queryKey: ['delivery', uid, 'last'],
    queryFn: ({ signal }) =>
      api('GET', '/v1/subscriptions/{id}/attempts', {
        params: { id },
        query: { limit: SHOWN },
        signal,
      }),
    refetchInterval: ({ state }) => (state.data ? REFRESH_MS : false),
    gcTime: 0,
  });
  const { rows, ...changes } = useSteadyRows(query.data?.data ?? [], attemptKey);
  const actions = (
    <>
      <ListChanged {...changes} />
      <Link className="button small" to="/subscriptions/$id/attempts" params={{ id }}>
        See all
      </Link>
    </>
  );
  return (
    <Panel title="Last attempts" actions={actions}>
      <Loaded query={query} what="the attempts">
        {({ completeSince }) => (
          <DeliveryTable
            label="Last attempts"
            rows={rows}
            empty={<NoAttempts isRecorded={completeSince !== null} />}
          />
        )}
      </Loaded>
    </Panel>
  );
}
