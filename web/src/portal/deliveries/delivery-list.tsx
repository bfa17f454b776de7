import { useState, type ReactNode } from 'react';
import {
  Button,
  Empty,
  Loaded,
  Panel,
  SearchInput,
  SelectField,
  Table,
  Time,
  type Column,
} from '../../components/portable';
import { useDebounced } from '../../hooks/use-debounced';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { useCatalogue } from '../catalogue/queries';
import { titleOf, useEndpoints } from '../endpoints/queries';
import { hrefWith, setParams, useRoute } from '../route';
import { DeliveryPanel } from './delivery-panel';
import { Outcome } from './outcome';
import { useAttempts, useExpectsAttempts, type Attempt, type Filter } from './queries';

const STATUSES = { '': 'Any', delivered: 'Delivered', failed: 'Failed' };

const ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

const keyOf = ({ endpoint, deliveryId, at }: Attempt) => `${endpoint}/${deliveryId}/${at}`;

/** Whether an attempt has failed, and one of `rows` has delivered its event since. */
const wasDeliveredLater = (
  { status, endpoint, deliveryId, at }: Attempt,
  rows: readonly Attempt[],
) =>
  status === 'failed' &&
  rows.some(
    (row) =>
      row.status === 'delivered' &&
      row.endpoint === endpoint &&
      row.deliveryId === deliveryId &&
      row.at > at,
  );

/** Without `names`, the list is of one endpoint. */
function columnsOf(rows: readonly Attempt[], names?: Record<string, string>): Column<Attempt>[] {
  const columns: (Column<Attempt> | undefined)[] = [
    {
      header: 'Event',
      cell: ({ endpoint, deliveryId, type }) => (
        <a
          className="event-type"
          title={type ?? undefined}
          href={hrefWith({ to: endpoint, delivery: deliveryId })}
        >
          {type ?? 'Event'}
        </a>
      ),
    },
    {
      header: 'Result',
      cell: (attempt) => (
        <>
          <Outcome attempt={attempt} />{' '}
          {wasDeliveredLater(attempt, rows) && <span className="muted">delivered later</span>}
        </>
      ),
    },
    { header: 'Attempt', cell: ({ manual, number }) => (manual ? 'Resent' : (number ?? '–')) },
    {
      header: 'webhook-id',
      wide: true,
      cell: ({ messageId }) => <span className="mono muted">{messageId ?? '–'}</span>,
    },
    names && {
      header: 'Endpoint',
      cell: ({ endpoint }) => <span className="endpoint-cell">{names[endpoint] ?? endpoint}</span>,
    },
    { header: 'Time', numeric: true, cell: ({ at }) => <Time value={at} /> },
  ];
  return columns.filter((column) => column !== undefined);
}

function Filters({ names, children }: { names?: Record<string, string>; children: ReactNode }) {
  const { params } = useRoute();
  const types = useCatalogue().data?.data.map(({ type }) => [type, type]) ?? [];
  const select = (label: string, param: string, options: Record<string, string>) => (
    <SelectField
      inline
      label={label}
      options={{ '': 'Any', ...options }}
      value={params[param] ?? ''}
      onChange={(value) => setParams({ [param]: value })}
    />
  );
  return (
    <div className="toolbar">
      <SearchInput
        label="Event ID or webhook-id"
        placeholder="Event ID or webhook-id"
        value={params['id'] ?? ''}
        onChange={(id) => setParams({ id })}
      />
      {select('Result', 'status', STATUSES)}
      {types.length > 0 && select('Type', 'type', Object.fromEntries(types))}
      {names && select('Endpoint', 'endpoint', names)}
      {children}
    </div>
  );
}

function Nothing({ filtered, more }: { filtered: boolean; more: boolean }) {
  if (filtered)
    return (
      <Empty icon="search" title={more ? 'No match so far' : 'No delivery matches'}>
        {more ? 'Older deliveries may match.' : 'An ID must match exactly.'}
      </Empty>
    );
  return (
    <Empty icon="send" title="No recent deliveries">
      An event appears here some seconds after it was sent.
    </Empty>
  );
}

/** The attempts to one endpoint or to all, with their filters. A row opens its delivery. */
export function DeliveryList({ endpoint }: { endpoint?: string }) {
  const { params } = useRoute();
  const { status, type, to, delivery } = params;
  const id = useDebounced(params['id']?.trim());
  const filter: Filter = { endpoint: endpoint ?? params['endpoint'], status, type, id };
  const attempts = useAttempts(filter);
  const all = useEndpoints().data?.all ?? [];
  const names = endpoint
    ? undefined
    : Object.fromEntries(all.map((each) => [each.id, titleOf(each)]));
  const latest = attempts.data?.pages.flatMap(({ data }) => data) ?? [];
  const completeSince = attempts.data?.pages[0]?.completeSince;
  const view = JSON.stringify([filter, attempts.isPlaceholderData, attempts.data?.pages.length]);
  const { rows, changed, update } = useSteadyRows(latest, keyOf, view);
  const [focused, setFocused] = useState(false);
  // The rows stay in place while the customer works with one, unless they wait for new ones.
  const follows = useExpectsAttempts() || !(delivery || focused);
  if (changed && follows) update();
  const selected = rows.find((row) => row.endpoint === to && row.deliveryId === delivery);
  return (
    <div className="stack">
      <Panel title={endpoint && 'Deliveries'}>
        <Filters names={names}>
          <span className="time-zone muted small">Times in {ZONE}</span>
          {changed && (
            <Button icon="replay" onClick={update}>
              Show new
            </Button>
          )}
        </Filters>
        <Loaded query={attempts} what="the deliveries">
          {() => (
            <div
              role="presentation"
              onFocus={() => setFocused(true)}
              onBlur={() => setFocused(false)}
            >
              <Table
                label="Deliveries"
                columns={columnsOf(rows, names)}
                rows={rows}
                rowKey={keyOf}
                selectedKey={selected && keyOf(selected)}
                empty={
                  <Nothing filtered={Boolean(status || type || id)} more={attempts.hasNextPage} />
                }
              />
            </div>
          )}
        </Loaded>
      </Panel>
      {completeSince && (
        <p className="muted small">
          Deliveries before <Time value={completeSince} /> may be missing from this list.
        </p>
      )}
      {attempts.hasNextPage && (
        <div className="row">
          <Button busy={attempts.isFetchingNextPage} onClick={() => attempts.fetchNextPage()}>
            Show older
          </Button>
        </div>
      )}
      {to && delivery && (
        <DeliveryPanel
          key={`${to}/${delivery}`}
          id={to}
          deliveryId={delivery}
          onClose={() => setParams({ to: undefined, delivery: undefined })}
        />
      )}
    </div>
  );
}
