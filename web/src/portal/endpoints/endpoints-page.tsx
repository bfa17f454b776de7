import { useState } from 'react';
import {
  Button,
  CreateButton,
  Empty,
  Loaded,
  PageHeader,
  Panel,
  Table,
  type Column,
} from '../../components/portable';
import { plural } from '../../lib/format';
import { hrefOf } from '../route';
import { useSession } from '../session';
import { EndpointDialog } from './endpoint-dialog';
import { LastAttempt, RecentAttempts, Waiting } from './figures';
import { shortTitleOf, useEndpoints, type Endpoint } from './queries';
import { eventsOf, StatusChip } from './status';

/** Each row asks for its own attempts and progress. */
const ROWS_AT_ONCE = 25;
const ROW_REFRESH_MS = 15_000;

const COLUMNS: Column<Endpoint>[] = [
  {
    header: 'Endpoint',
    wide: true,
    cell: (endpoint) => (
      <div className="endpoint-name">
        <a className="truncate" href={hrefOf(`/endpoints/${endpoint.id}`)}>
          {shortTitleOf(endpoint)}
        </a>
        <span className="muted mono truncate">{endpoint.url}</span>
      </div>
    ),
  },
  { header: 'Status', cell: (endpoint) => <StatusChip endpoint={endpoint} /> },
  { header: 'Waiting', cell: ({ id }) => <Waiting id={id} refreshMs={ROW_REFRESH_MS} /> },
  { header: 'Listens to', cell: eventsOf },
  { header: 'Recent attempts', secondary: true, cell: ({ id }) => <RecentAttempts id={id} /> },
  { header: 'Last attempt', numeric: true, cell: ({ id }) => <LastAttempt id={id} /> },
];

/** The customer's endpoints. */
export function EndpointsPage() {
  const { readOnly } = useSession();
  const endpoints = useEndpoints();
  const [shown, setShown] = useState(ROWS_AT_ONCE);
  const { all = [], max = Infinity } = endpoints.data ?? {};
  const isFull = all.length >= max;
  return (
    <>
      <PageHeader
        title="Endpoints"
        description="Each endpoint is a URL of yours that receives events as signed POST requests."
        actions={
          !readOnly && (
            <CreateButton
              disabled={isFull || !endpoints.data}
              dialog={(close) => <EndpointDialog onClose={close} />}
            >
              Add endpoint
            </CreateButton>
          )
        }
      />
      <Panel>
        <Loaded query={endpoints} what="your endpoints">
          {() => (
            <Table
              label="Endpoints"
              columns={COLUMNS}
              rows={all.slice(0, shown)}
              rowKey={({ id }) => id}
              empty={
                <Empty
                  icon="webhook"
                  title="No endpoints yet"
                  action={
                    <a className="button" href={hrefOf('/event-types')}>
                      Browse event types
                    </a>
                  }
                >
                  An endpoint tells your server at once when something happens in your account.
                </Empty>
              }
            />
          )}
        </Loaded>
      </Panel>
      {all.length > shown && (
        <div className="row">
          <Button onClick={() => setShown(shown + ROWS_AT_ONCE)}>Show more</Button>
        </div>
      )}
      {isFull && !readOnly && (
        <p className="muted small">You have reached your limit of {plural(max, 'endpoint')}.</p>
      )}
    </>
  );
}
