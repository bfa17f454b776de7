import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { api, type RequestOptions, type Schemas } from '../../../api/client';
import { steadyPageQuery } from '../../../api/steady-page';
import { Button, ChoiceField, Empty, Loaded, Pager, SearchField } from '../../../components';
import { useDebounced } from '../../../hooks/use-debounced';
import { useSetParams } from '../../../hooks/use-param';
import { plural } from '../../../lib/format';
import { useSession } from '../../session/session';
import { HEALTH } from '../health';
import { KINDS } from '../kinds';
import { useRights } from '../use-rights';
import { exampleCode } from './example-code';
import { SubscriptionTable, WORST_FIRST, type Scope } from './subscription-table';
import './list.css';

type ListQuery = RequestOptions<'GET', '/v1/activity/subscriptions'>['query'];

const TYPING_MS = 120;

/** A queue with 90 % errors that is not failing looks like a mistake without this. */
const RETRIES_NOTE =
  ' Errors counts attempts, so the retries of a few bad events can make it high. Failing means that most events fail now.';
const hasManyRetries = ({ errorRate, health }: Schemas['SubscriptionFiguresView']) =>
  (errorRate ?? 0) > 0.5 && health?.state !== 'failing';

const labelsOf = (choices: Record<string, { label: string }>) =>
  Object.fromEntries(Object.entries(choices).map(([value, { label }]) => [value, label]));

/** The conditions in the URL. Those that one types follow when the typing pauses. */
function useConditions() {
  const params = useSearch({ strict: false }) as Record<string, string | undefined>;
  const { kind, health, topic, sort = WORST_FIRST, cursor } = params;
  const q = useDebounced(params['q']?.trim() || undefined, TYPING_MS);
  const tenant = useDebounced(params['tenant'] || undefined, TYPING_MS);
  const order = sort.startsWith('-') ? 'desc' : undefined;
  return {
    conditions: { q, kind, health, topic, tenant },
    paging: { sort: sort.replace(/^-/, ''), order, cursor },
  };
}

function NoSubscriptions({ scope, conditions }: { scope: Scope; conditions: object }) {
  const setParams = useSetParams();
  const { seesGroups, topics, subscriptions } = useSession();
  const noun = scope.kind ?? 'subscription';
  const cleared = Object.fromEntries(Object.keys(conditions).map((name) => [name, undefined]));
  if (Object.values(conditions).some(Boolean))
    return (
      <Empty
        icon="search"
        title={`No ${noun} matches.`}
        action={<Button onClick={() => setParams(cleared)}>Clear the filters</Button>}
      />
    );
  if (!scope.topic && (topics || subscriptions))
    return (
      <Empty icon="key" title={`Your key sees no ${noun}s.`}>
        It is limited to some topics or subscriptions, so there may be others.
      </Empty>
    );
  // The example would push the topic's consumer groups off the screen.
  if (scope.topic && seesGroups) return <Empty title="There are no subscriptions yet." />;
  return (
    <Empty icon="branches" title={`There are no ${noun}s yet.`} code={exampleCode(scope)}>
      {scope.kind
        ? KINDS[scope.kind].hint
        : "A subscription delivers a topic's events as webhooks, a queue, a stream or files."}
    </Empty>
  );
}

/**
 * The subscriptions that the key sees, with their figures: all, or those of a topic or a tenant.
 * Millrace searches, sorts and pages them. It uses the search parameters `q`, `kind`, `health`,
 * `topic`, `tenant`, `sort` and `cursor`, and needs the ability `inspect`.
 */
export function SubscriptionList(scope: Scope) {
  const { conditions, paging } = useConditions();
  const setParams = useSetParams();
  const { creates, tenant: own } = useRights();
  const tenant = own ?? scope.tenant;
  const query = { ...conditions, ...paging, ...scope } as ListQuery;
  const list = useQuery(
    steadyPageQuery(['subscriptions', query], (signal) =>
      api('GET', '/v1/activity/subscriptions', { query, signal }),
    ),
  );
  return (
    <div className="subscription-list stack">
      <search className="toolbar">
        <SearchField label="Search" placeholder="Search by id, name, topic or host" />
        {!tenant && <SearchField label="Tenant" param="tenant" />}
        {!scope.kind && <ChoiceField label="Kind" param="kind" options={labelsOf(KINDS)} />}
        <ChoiceField label="Health" param="health" options={labelsOf(HEALTH)} />
        {conditions.topic && (
          <Button icon="close" onClick={() => setParams({ topic: undefined })}>
            Topic {conditions.topic}
          </Button>
        )}
        {(scope.topic || scope.tenant) && creates && (
          <Link className="button toolbar-end" to="/new-subscription" search={scope}>
            New subscription
          </Link>
        )}
      </search>
      <Loaded query={list} what="the subscriptions">
        {({ data, view }) => (
          <SubscriptionTable
            latest={data}
            view={view}
            scope={{ ...scope, tenant }}
            empty={<NoSubscriptions scope={scope} conditions={conditions} />}
          />
        )}
      </Loaded>
      <div className="spread">
        <span className="muted small">
          {list.data?.total ? `${plural(list.data.total, scope.kind ?? 'subscription')}. ` : null}
          {list.data?.total ? 'Completed and Errors cover the last hour.' : null}
          {list.data?.data.some(hasManyRetries) && RETRIES_NOTE}
        </span>
        <Pager nextCursor={list.data?.nextCursor} />
      </div>
    </div>
  );
}
