import { useQuery } from '@tanstack/react-query';
import {
  Badge,
  CreateButton,
  Empty,
  Loaded,
  NONE,
  SearchField,
  Table,
  type Column,
} from '../../../components';
import { useParam } from '../../../hooks/use-param';
import { mentions } from '../../../lib/search-text';
import { PanelLink } from '../../events/event-name';
import { typeCode } from '../example-code';
import { useChangesCatalog, useTopicName } from '../queries';
import { ANY_TYPE, typesQuery, type TypeSummary } from './queries';
import { COMPATIBILITIES, TypeDialog } from './type-dialog';
import { TypePanel } from './type-panel';

const COLUMNS: Column<TypeSummary>[] = [
  {
    header: 'Type',
    cell: ({ type, deprecated }) => (
      <span className="topic-name">
        <PanelLink param="type" value={type}>
          {type}
        </PanelLink>
        {type === ANY_TYPE && <Badge>All other types</Badge>}
        {deprecated && <Badge tone="warn">Deprecated</Badge>}
      </span>
    ),
  },
  {
    header: 'Description',
    wide: true,
    cell: ({ description }) => <span className="muted">{description || '–'}</span>,
  },
  {
    header: 'Compatibility',
    secondary: true,
    cell: ({ compatibility }) =>
      compatibility === 'NONE' ? NONE : COMPATIBILITIES[compatibility].label,
  },
  {
    header: 'Schema',
    numeric: true,
    cell: ({ newestVersion }) => (newestVersion ? `v${newestVersion}` : NONE),
  },
  { header: 'Examples', numeric: true, cell: ({ exampleCount }) => exampleCount || NONE },
];

/** The catalogue of a topic's event types. A row opens its examples and schemas. */
export function TypesView() {
  const topic = useTopicName();
  const mayChange = useChangesCatalog();
  const [q = ''] = useParam('q');
  const [opened] = useParam('type');
  const types = useQuery(typesQuery(topic));
  const empty = q ? (
    <Empty icon="search" title="No event type matches." />
  ) : (
    <Empty
      icon="code"
      title="This topic describes no event types yet."
      code={mayChange ? typeCode(topic) : undefined}
    >
      A type's schema checks its events. Customers see its description and examples in the portal.
    </Empty>
  );
  return (
    <>
      <search className="toolbar">
        <SearchField label="Search event types" />
        {mayChange && (
          <CreateButton
            className="toolbar-end"
            dialog={(close) => <TypeDialog topic={topic} onClose={close} />}
          >
            New event type
          </CreateButton>
        )}
      </search>
      <Loaded query={types} what="the event types">
        {(all) => (
          <Table
            label="Event types"
            columns={COLUMNS}
            rows={all.filter((type) => mentions(type, q))}
            rowKey={({ type }) => type}
            selectedKey={opened}
            empty={empty}
          />
        )}
      </Loaded>
      {opened && <TypePanel key={opened} topic={topic} type={opened} />}
    </>
  );
}
