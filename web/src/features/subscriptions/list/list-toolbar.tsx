import { Button, ChoiceField, SearchField } from '../../../components';
import { useParam } from '../../../hooks/use-param';
import { KINDS } from '../kinds';

const STATUSES = {
  active: 'Active',
  failing: 'Failing',
  paused: 'Paused',
  disabled: 'Disabled',
  broken: 'Broken',
};
const KIND_LABELS = Object.fromEntries(
  Object.entries(KINDS).map(([kind, { label }]) => [kind, label]),
);

/** A condition that a link has set. */
function Condition({ param }: { param: string }) {
  const [value, setValue] = useParam(param);
  if (!value) return null;
  return (
    <div className="row">
      <span>
        Only the {param} <strong>{value}</strong>
      </span>
      <Button onClick={() => setValue(undefined)}>Show all {param}s</Button>
    </div>
  );
}

/** The controls that narrow the list. */
export function ListToolbar() {
  return (
    <>
      <search className="toolbar">
        <SearchField label="Search" placeholder="Id, topic, tenant or URL" />
        <ChoiceField label="Kind" param="kind" options={KIND_LABELS} />
        <ChoiceField label="Status" param="status" options={STATUSES} />
      </search>
      <Condition param="topic" />
      <Condition param="tenant" />
    </>
  );
}
