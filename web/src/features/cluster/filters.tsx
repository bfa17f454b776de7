import { ChoiceField, SearchField } from '../../components';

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

/** The filters of topics and of partitions. */
export function TopicFilters() {
  return (
    <div className="toolbar">
      <SearchField label="Topic name" />
      <ChoiceField label="Belongs to" param="owner" options={OWNERS} />
      <ChoiceField label="State" param="state" options={STATES} />
    </div>
  );
}
