import { useQueryClient } from '@tanstack/react-query';
import { getRouteApi, Link } from '@tanstack/react-router';
import { Notice, PageHeader, Panel } from '../../components';
import { useSetParams } from '../../hooks/use-param';
import { useSession } from '../session/session';
import { faultsOf, FindForm } from './find-form';
import { FindResults } from './find-results';
import { searchQuery, type Search } from './queries';

const route = getRouteApi('/app/events');

/** Finds an event by its message id. */
export function FindPage() {
  const { messageId = '', topic, from, to } = route.useSearch();
  const search = { messageId, topic, from, to };
  const { can, readsTopic } = useSession();
  const setParams = useSetParams();
  const queries = useQueryClient();
  function start(next: Search) {
    // The same search again must find events that have arrived since.
    void queries.resetQueries({ queryKey: searchQuery(next).queryKey, exact: true });
    setParams(next);
  }
  return (
    <>
      <PageHeader
        title="Find an event"
        description="Enter a message id to see where the event is stored, and what became of it."
      />
      {can('consume') ? (
        <>
          <Panel>
            <FindForm search={search} onSearch={start} />
            <p className="muted small">
              Without a message id, open the <Link to="/topics">event’s topic</Link> and search by
              key, id or payload.
            </p>
          </Panel>
          {!faultsOf(search, readsTopic) && (
            <FindResults key={JSON.stringify(search)} search={search} />
          )}
        </>
      ) : (
        <Notice>To search for events, your key needs the scope consume.</Notice>
      )}
    </>
  );
}
