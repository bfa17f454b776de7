import { useMemo } from 'react';
import { Badge, JsonView, Loaded, Section, SidePanel, TabPanels } from '../../components/portable';
import { MAX_FIELDS, schemaFields, type SchemaField } from '../model/schema-fields';
import { useEventType, type EventType } from './queries';

/** Stands for the event's time in an example. */
const SOME_TIME = '2026-01-15T09:30:00.000Z';

/** An example as an endpoint receives it. */
export function ExampleBody({ type, data, label }: { type: string; data: unknown; label: string }) {
  const body = useMemo(() => ({ type, timestamp: SOME_TIME, data }), [type, data]);
  return <JsonView label={label} value={body} />;
}

function Fields({ fields }: { fields: readonly SchemaField[] }) {
  return (
    <ul className="schema-fields">
      {fields.map(({ path, type, required, description, values }, index) => (
        <li key={index}>
          <div className="row">
            <code>{path}</code>
            <span className="muted small">{type}</span>
            {required && <Badge>Required</Badge>}
          </div>
          {description && <p className="muted">{description}</p>}
          {values.length > 0 && (
            <p className="muted small">
              Values: <code>{values.join(', ')}</code>
            </p>
          )}
        </li>
      ))}
      {fields.length === MAX_FIELDS && <li className="muted">The JSON Schema has all fields.</li>}
    </ul>
  );
}

function Details({ type, description, schema, examples }: EventType) {
  const fields = useMemo(() => schemaFields(schema), [schema]);
  const bodies = examples.map((data, index) => {
    const label = examples.length > 1 ? `Example ${index + 1}` : 'Example';
    return [label, <ExampleBody key={label} type={type} data={data} label={label} />] as const;
  });
  return (
    <>
      {description && <p className="lines">{description}</p>}
      {bodies.length > 0 && (
        <Section title="Example request body">
          {bodies.length > 1 ? (
            <TabPanels label="Examples" tabs={Object.fromEntries(bodies)} />
          ) : (
            bodies[0]![1]
          )}
        </Section>
      )}
      {schema !== null && (
        <Section title="Schema of data">
          <TabPanels
            label="Schema"
            tabs={{
              Fields: fields.length > 0 && <Fields fields={fields} />,
              'JSON Schema': <JsonView label="JSON Schema" value={schema} />,
            }}
          />
        </Section>
      )}
      {schema === null && bodies.length === 0 && (
        <p className="muted">This type has no schema and no example yet.</p>
      )}
    </>
  );
}

/** An event type with its description, examples and schema. */
export function TypePanel(props: { type: string; onClose: () => void }) {
  const query = useEventType(props.type);
  return (
    <SidePanel
      title={props.type}
      badges={query.data?.deprecated && <Badge tone="warn">Deprecated</Badge>}
      onClose={props.onClose}
    >
      <Loaded query={query} what="the event type">
        {(found) => <Details {...found} />}
      </Loaded>
    </SidePanel>
  );
}
