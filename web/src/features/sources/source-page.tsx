import { useQuery } from '@tanstack/react-query';
import { getRouteApi, useNavigate } from '@tanstack/react-router';
import {
  api,
  getWithETag,
  MillraceError,
  reading,
  type Schemas,
  type Tagged,
} from '../../api/client';
import { queryClient } from '../../api/query-client';
import {
  Button,
  ConfirmRequest,
  Crumb,
  deleteAction,
  DialogButton,
  Empty,
  Facts,
  Loaded,
  Menu,
  Notice,
  PageHeader,
  Pager,
  Panel,
  Table,
  Time,
  TopicLink,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { formatBytes, formatCount, plural } from '../../lib/format';
import { withLabels } from '../labels/labels';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { PROVIDERS, QUERY_KEY, SourceChip, SourceUrl, type Source } from './source';
import { SourceDialog } from './source-dialog';

const route = getRouteApi('/app/sources/$id');

const COLUMNS: Column<Schemas['RefusalView']>[] = [
  {
    header: 'Time',
    cell: ({ at }) => <Time value={at} />,
  },
  { header: 'Reason', cell: ({ reason }) => <code className="nowrap">{reason}</code> },
  { header: 'Detail', cell: ({ detail }) => detail },
  { header: 'Event', cell: ({ eventType, eventId }) => [eventType, eventId].join(' ').trim() },
];

function Refusals({ id, refused }: Source) {
  const [cursor] = useParam('cursor');
  const refusals = useQuery({
    queryKey: [QUERY_KEY, 'refusals', id, cursor],
    queryFn: reading('/v1/sources/{id}/refusals', { params: { id }, query: { cursor } }),
  });
  const totals = Object.entries(refused).map(([name, count]) => `${formatCount(count)} ${name}`);
  return (
    <Panel
      title="Last refusals"
      description={totals.length > 0 && `Since its creation: ${totals.join(', ')}.`}
    >
      <Loaded query={refusals} what="the refusals">
        {({ data }) => (
          <Table
            label="Refusals"
            columns={COLUMNS}
            rows={data}
            rowKey={(row) => data.indexOf(row)}
            empty={<Empty title="No requests have been refused." />}
          />
        )}
      </Loaded>
      <Pager nextCursor={refusals.data?.nextCursor} />
    </Panel>
  );
}

function Details(source: Source) {
  const { health, secretCount } = source;
  const misses = Object.entries(source.notFound).map(
    ([option, count]) => `${option} in ${plural(count, 'event')}`,
  );
  return (
    <>
      {health.state === 'failing' && (
        <Notice tone="bad" title={withLabels(health.message ?? '')}>
          It started failing <Time value={health.since} relative />, and is healthy again when it
          accepts a request.
        </Notice>
      )}
      {health.state === 'warning' && (
        <Notice tone="warn" title={withLabels(health.message ?? '')}>
          This began <Time value={health.since} relative />.
        </Notice>
      )}
      {secretCount === 0 && (
        <Notice tone="warn" title="It has no secret yet, so it cannot accept events.">
          Give the URL to the provider, and enter the secret that you get there.
        </Notice>
      )}
      <Panel title="Settings">
        <Facts
          facts={{
            URL: <SourceUrl {...source} />,
            Provider: PROVIDERS[source.provider],
            Topic: <TopicLink topic={source.topic} />,
            Tenant: source.tenant,
            Secrets: `${formatCount(secretCount)} stored`,
            Limits: `${formatBytes(source.maxBodyBytes)} within ${source.timeoutSeconds} s, ${plural(source.maxRequestsPerSecond, 'request')} a second`,
            'Last accepted': <Time value={source.lastAcceptedAt} relative />,
            ...(misses.length > 0 && { 'No value found': misses.join(', ') }),
          }}
        />
      </Panel>
      <Refusals {...source} />
    </>
  );
}

function Actions({ stored }: { stored: Tagged<Source> }) {
  const { id } = stored.body;
  const navigate = useNavigate();
  const { can } = useSession();
  async function remove() {
    await api('DELETE', '/v1/sources/{id}', { params: { id } });
    await navigate({ to: '/sources' });
  }
  return (
    <>
      <Button
        icon="replay"
        onClick={() => void queryClient.invalidateQueries({ queryKey: [QUERY_KEY] })}
      >
        Refresh
      </Button>
      {can('manage') && can('publish') && (
        <DialogButton
          variant="primary"
          dialog={(close) => <SourceDialog stored={stored} onClose={close} />}
        >
          Edit
        </DialogButton>
      )}
      <Menu
        items={[
          can('manage') &&
            deleteAction((close) => (
              <ConfirmRequest
                title={`Delete ${id}?`}
                action="Delete the source"
                danger
                send={remove}
                changes={QUERY_KEY}
                onClose={close}
              >
                <p>
                  Its URL stops working, and its secrets are deleted. The topic keeps its events.
                </p>
              </ConfirmRequest>
            )),
        ]}
      />
    </>
  );
}

/** One source: its URL, its health, and why it has refused requests. */
export function SourcePage() {
  const { id } = route.useParams();
  const query = useQuery({
    queryKey: [QUERY_KEY, 'one', id],
    queryFn: ({ signal }) => getWithETag('/v1/sources/{id}', { params: { id }, signal }),
    enabled: useSession().can('inspect'),
    gcTime: 0,
  });
  // A module that does not run answers 404 too.
  const isGone = query.error instanceof MillraceError && query.error.code === 'SOURCES.NOT_FOUND';
  const stored = isGone ? undefined : query.data;
  return (
    <>
      <PageHeader
        title={id}
        crumbs={<Crumb to="/sources">Sources</Crumb>}
        badges={stored && <SourceChip {...stored.body} />}
        description={stored?.body.name}
        actions={stored && <Actions stored={stored} />}
      />
      <NeedsScope to="inspect">
        {isGone ? (
          <Empty title="This source does not exist." />
        ) : (
          <Loaded query={query} what="the source">
            {({ body }) => <Details {...body} />}
          </Loaded>
        )}
      </NeedsScope>
    </>
  );
}
