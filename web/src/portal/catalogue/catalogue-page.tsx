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
import { hrefWith, setParams, useRoute } from '../route';
import { mentions, useCatalogue, type TypeSummary } from './queries';
import { TypePanel } from './type-panel';

const NAME: Column<TypeSummary> = {
  header: 'Event type',
  cell: ({ group, type, deprecated }) => (
    <span className="cell-row">
      <a className="mono" href={hrefWith({ group, type })}>
        {type}
      </a>
      {deprecated && <Badge tone="warn">Deprecated</Badge>}
    </span>
  ),
};
const GROUP: Column<TypeSummary> = { header: 'Group', cell: ({ group }) => group };
const DESCRIPTION: Column<TypeSummary> = {
  header: 'Description',
  wide: true,
  cell: ({ description }) => <span className="muted">{description || '–'}</span>,
};

const keyOf = ({ group, type }: { group?: string; type?: string }) => `${group}/${type}`;

/** The events that an endpoint can get. */
export function CataloguePage() {
  const { q = '', group, type } = useRoute().params;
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
          {({ data, groups }) => (
            <Table
              label="Event types"
              columns={groups.length > 1 ? [NAME, GROUP, DESCRIPTION] : [NAME, DESCRIPTION]}
              rows={data.filter((each) => mentions(each, q))}
              rowKey={keyOf}
              selectedKey={keyOf({ group, type })}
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
      {group && type && (
        <TypePanel
          group={group}
          type={type}
          onClose={() => setParams({ group: undefined, type: undefined })}
        />
      )}
    </>
  );
}
