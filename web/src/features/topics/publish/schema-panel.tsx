import { Empty, Failure, JsonView, Loading, Panel } from '../../../components';
import { Message } from '../../labels/message';
import type { useSchema } from './use-schema';

type Lookup = ReturnType<typeof useSchema>;

function Content({ readable, schema, loading, error, types }: Lookup) {
  if (schema) return <JsonView label="JSON Schema" value={schema.schema} />;
  if (error) return <Failure title="Could not load the schema." error={error} />;
  if (loading) return <Loading what="the schema" />;
  if (!readable)
    return (
      <Empty title="Your key is not allowed to read schemas.">
        The editor checks only the syntax.
      </Empty>
    );
  return (
    <Empty title="This type has no schema.">
      The editor checks only the syntax.{' '}
      {types.length > 0 && "The field Type suggests the topic's event types."}
    </Empty>
  );
}

/** The schema that the editor checks against, or why there is none. */
export function SchemaPanel(lookup: Lookup) {
  const { schema } = lookup;
  return (
    <Panel
      title="Schema"
      description={
        schema && (
          <>
            Version {schema.version} for the type {schema.type}. <Message text={schema.notice} />
          </>
        )
      }
    >
      <Content {...lookup} />
    </Panel>
  );
}
