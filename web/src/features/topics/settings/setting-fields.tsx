import type { ReactNode } from 'react';
import type { Schemas } from '../../../api/client';
import { Checkbox, Panel, SelectField, TextArea, TextField } from '../../../components';
import { plural } from '../../../lib/format';
import { CHECKINGS, TOPIC_LABELS as LABELS } from '../topic-words';
import { AmountField } from './amount-field';
import { PLACES, UNITS, type AmountName, type Draft } from './settings';

const CUSTOMERS_SEE = {
  all: 'The whole payload',
  omit: 'All but these fields',
  keep: 'Only these fields',
};

const HEADER_MODES = {
  check: 'Use them, and warn if they look copied',
  trust: 'Use them, and do not warn',
  ignore: 'Ignore them',
};

function headersHint({ copiedHeaders: sign }: Schemas['TopicView']): string {
  const rule =
    "Stream processors copy them from their input. Without them, events have no tenant, and Millrace can't publish here.";
  return sign
    ? `The ${sign.attribute} at offset ${sign.offset} of partition ${sign.partition} looks copied. ${rule}`
    : rule;
}

const PLACE_KINDS = { none: 'They have none', header: 'In a header', field: 'In a field' };

type PlaceProps = {
  label: string;
  value: Draft['typeFrom'];
  onChange: (value: Draft['typeFrom']) => void;
  disabled: boolean;
};

function PlaceField({ label, value: [kind, name], onChange, disabled }: PlaceProps) {
  return (
    <>
      <SelectField
        {...{ label, disabled }}
        options={PLACE_KINDS}
        value={kind}
        onChange={(next) => onChange([next, name])}
      />
      {kind !== 'none' && (
        <TextField
          label={`${label}: ${kind}`}
          hint="It applies to records that are written from now on."
          disabled={disabled}
          value={name}
          onChange={(next) => onChange([kind, next])}
        />
      )}
    </>
  );
}

function Group({ title, children }: { title: string; children: ReactNode }) {
  return (
    <div className="settings-group">
      <h2>{title}</h2>
      <div className="stack">{children}</div>
    </div>
  );
}

interface Props {
  topic: Schemas['TopicView'];
  draft: Draft;
  onEdit: (edit: Partial<Draft>) => void;
  readOnly: boolean;
}

/** The fields of all settings. Those that Kafka holds are fixed in an adopted topic. */
export function SettingFields({ topic, draft, onEdit, readOnly }: Props) {
  const fixedInKafka = readOnly || !topic.managed;
  const field = <Name extends keyof Draft>(name: Name) => ({
    value: draft[name],
    onChange: (value: Draft[Name]) => onEdit({ [name]: value }),
    disabled: readOnly,
  });
  const amount = (name: AmountName) => ({ ...field(name), units: UNITS[name] });
  const flag = (name: 'requireTenant' | 'openToTenants' | 'portal' | 'decodes' | 'keepsKeys') => {
    const { value, ...control } = field(name);
    return { ...control, checked: value };
  };
  return (
    <Panel>
      <Group title="Tenants">
        <Checkbox
          label={LABELS.requireTenant}
          hint="Refuses events without a tenant, and subscriptions that name neither one nor all tenants."
          {...flag('requireTenant')}
        />
        <Checkbox
          label={LABELS.openToTenants}
          hint="Tenants' keys that name no topics can publish here and read their own events, within their scopes."
          {...flag('openToTenants')}
        />
        <Checkbox
          label={LABELS.portal}
          hint="Customers can read the event types, and add endpoints that get their own events."
          {...flag('portal')}
        />
        <SelectField
          label={LABELS.customerTransform}
          options={CUSTOMERS_SEE}
          {...field('customersSee')}
        />
        {draft.customersSee !== 'all' && (
          <TextArea
            label="Fields"
            hint="One path per line, such as items.cost. It also applies to stored events and existing endpoints."
            className="mono"
            rows={4}
            spellCheck={false}
            autoCapitalize="off"
            {...field('paths')}
          />
        )}
      </Group>
      <Group title="Publishing">
        <SelectField label="Schemas" options={CHECKINGS} {...field('checking')} />
        <AmountField
          label={LABELS.deduplicationSeconds}
          hint="Stores an event with the same tenant, source and id once, for 7 days at most. Publishing then needs Postgres."
          {...amount('deduplicationSeconds')}
        />
        <AmountField
          label={LABELS.maxEventBytes}
          hint="Key, headers and payload together."
          {...amount('maxEventBytes')}
        />
      </Group>
      <Group title="Reading">
        <SelectField
          label={LABELS.cloudEventsHeaders}
          hint={headersHint(topic)}
          options={HEADER_MODES}
          {...field('cloudEventsHeaders')}
        />
        {PLACES.map((name) => (
          <PlaceField key={name} label={LABELS[name]} {...field(name)} />
        ))}
        <Checkbox
          label={LABELS.decode}
          hint="Turns Avro and Protobuf into JSON, including for existing subscriptions. It needs SCHEMA_REGISTRY_URL."
          {...flag('decodes')}
        />
        {draft.decodes && (
          <Checkbox
            label="Leave keys as they are"
            hint="For binary keys without a schema, such as Java longs or UUIDs."
            {...flag('keepsKeys')}
          />
        )}
      </Group>
      <Group title="Storage">
        {!topic.managed && (
          <p className="muted small">
            Millrace has adopted this topic. Change its storage in Kafka.
          </p>
        )}
        <AmountField
          label={LABELS.retentionSeconds}
          hint="Older events are deleted, even if a subscription has not delivered them."
          {...amount('retentionSeconds')}
          disabled={fixedInKafka}
        />
        <AmountField
          label={LABELS.retentionBytes}
          hint="Above this size, the oldest events are deleted."
          {...amount('retentionBytes')}
          disabled={fixedInKafka}
        />
        <TextField
          label="Partitions"
          type="number"
          required
          min={topic.partitions}
          hint={`You can add partitions, but not remove them. Each has ${plural(topic.replicationFactor, 'replica')}.`}
          {...field('partitions')}
          disabled={fixedInKafka}
        />
      </Group>
    </Panel>
  );
}
