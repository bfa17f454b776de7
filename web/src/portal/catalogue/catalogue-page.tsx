import {
  Badge,
  Empty,
  Loaded,
  PageHeader,
  Panel,
  SearchInput,
  Table,
  type Column,
} from '../../components/portable';
import { mentions } from '../../lib/search-text';
import { hrefWith, setParams, useRoute } from '../route';
import { useCatalogue, type TypeSummary } from './queries';
import { TypePanel } from './type-panel';

const NAME: Column<TypeSummary> = {
  header: 'Event type',
  cell: ({ type, deprecated }) => (
    <span className="cell-row">
      <a className="mono" href={hrefWith({ type })}>
        {type}
      </a>
      {deprecated && <Badge tone="warn">Deprecated</Badge>}
    </span>
  ),
};
const DESCRIPTION: Column<TypeSummary> = {
  header: 'Description',
  wide: true,
  cell: ({ description }) => <span className="muted">{description || '–'}</span>,
};

/** The events that an endpoint can get. */
export function CataloguePage() {
  const { q = '', type } = useRoute().params;
  return (
    <>
      <PageHeader title="Event types" description="The events that your endpoints can receive." />
      <Panel>
        <div className="toolbar">
          <SearchInput
            label="Search event types"
            placeholder="Search event types"
            value={q}
            onChange={(text) => setParams({ q: text })}
          />
        </div>
        <Loaded query={useCatalogue()} what="the event types">
          {({ data }) => (
            <Table
              label="Event types"
              columns={[NAME, DESCRIPTION]}
              rows={data.filter((each) => mentions(each, q))}
              rowKey={(each) => each.type}
              selectedKey={type}
              empty={
                <Empty
                  icon="search"
                  title={
                    data.length > 0 ? 'No event type matches' : 'No event types are listed yet'
                  }
                />
              }
            />
          )}
        </Loaded>
      </Panel>
      {type && <TypePanel type={type} onClose={() => setParams({ type: undefined })} />}
    </>
  );
}
