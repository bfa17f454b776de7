import { Button, SearchField, SelectField } from '../../../components';
import { useParam } from '../../../hooks/use-param';
import { KINDS } from '../kinds';

const STATUSES = ['active', 'failing', 'paused', 'disabled', 'broken'];

function Choice({ label, param, words }: { label: string; param: string; words: string[] }) {
  const [value = '', setValue] = useParam(param);
  return (
    <SelectField label={label} value={value} onChange={setValue}>
      <option value="">all</option>
      {words.map((word) => (
        <option key={word}>{word}</option>
      ))}
    </SelectField>
  );
}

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
        <Choice label="Kind" param="kind" words={Object.keys(KINDS)} />
        <Choice label="Status" param="status" words={STATUSES} />
      </search>
      <Condition param="topic" />
      <Condition param="tenant" />
    </>
  );
}
