import { SearchField, SelectField } from '../../components';
import { useParam } from '../../hooks/use-param';

/** The owners of topics, in plain words. */
export const OWNERS = {
  catalog: 'Your catalog',
  millrace: 'Millrace itself',
  kafka: 'Kafka itself',
  other: 'Other programs',
};

const STATES = {
  offline: 'Offline',
  'below-minimum': 'Below minimum',
  'under-replicated': 'Under-replicated',
  healthy: 'Healthy',
};

/** A choice that writes a search parameter. */
export function Choice(props: { label: string; param: string; options: Record<string, string> }) {
  const [value = '', setValue] = useParam(props.param);
  return (
    <SelectField label={props.label} value={value} onChange={setValue}>
      <option value="">All</option>
      {Object.entries(props.options).map(([name, text]) => (
        <option key={name} value={name}>
          {text}
        </option>
      ))}
    </SelectField>
  );
}

/** The filters of topics and of partitions. */
export function TopicFilters() {
  return (
    <div className="toolbar">
      <SearchField label="Topic name" />
      <Choice label="Belongs to" param="owner" options={OWNERS} />
      <Choice label="State" param="state" options={STATES} />
    </div>
  );
}
