import { useMutation } from '@tanstack/react-query';
import { useId, useMemo, useState } from 'react';
import { api } from '../../../api/client';
import {
  Button,
  EventLink,
  Failure,
  Form,
  JsonEditor,
  Notice,
  Panel,
  TextField,
} from '../../../components';
import { useDraft } from '../../../hooks/use-draft';
import { newUuid } from '../../../hooks/use-once';
import { compactJson, readJson } from '../../../lib/json';
import { indentJson } from '../../../lib/json-tokens';
import type { EventPosition } from '../../events/queries';
import { useSession } from '../../session/session';
import { useTopicName } from '../queries';
import { schemaFaults } from './schema-faults';
import { SchemaPanel } from './schema-panel';
import { useSchema } from './use-schema';

const BLANK = { id: '', type: '', key: '', tenant: '', payload: '{\n  "test": true\n}' };

function send(topic: string, { payload, ...attributes }: typeof BLANK, key: string) {
  const query = Object.fromEntries(Object.entries(attributes).filter(([, value]) => value));
  return api('POST', '/v1/topics/{topic}/events', {
    params: { topic },
    query,
    headers: { 'idempotency-key': key },
    body: readJson(payload).value,
  });
}

function Stored({ duplicate, ...position }: EventPosition & { duplicate?: boolean }) {
  const link = useSession().can('findEvents') && (
    <EventLink position={position}>See its deliveries</EventLink>
  );
  return (
    <Notice tone={duplicate ? 'warn' : 'good'} action={link}>
      {duplicate
        ? 'Millrace already had this event, and has not stored it again.'
        : 'Millrace has stored the event.'}
    </Notice>
  );
}

/** Publishes one event. The editor checks it against its type's schema, and Millrace decides. */
export function PublishView() {
  const topic = useTopicName();
  const { tenant } = useSession();
  const typesId = useId();
  // It stays the same only while an attempt may have stored this event unnoticed.
  const [key, setKey] = useState(newUuid);
  const { draft, field } = useDraft(BLANK, () => {
    setKey(newUuid());
    if (!publish.isPending) publish.reset();
  });
  const lookup = useSchema(topic, draft.type || topic);
  const { schema, example } = lookup;
  const faults = useMemo(
    () => (schema?.schema === undefined ? [] : schemaFaults(schema.schema, draft.payload)),
    [schema, draft.payload],
  );
  const publish = useMutation({
    mutationFn: (): ReturnType<typeof send> => send(topic, draft, key),
    onSuccess: () => setKey(newUuid()),
  });
  return (
    <div className="columns">
      <Panel
        title="Publish a test event"
        description="This is a real event: every subscription that matches it gets it."
      >
        <Form className="stack" onSubmit={publish.mutate}>
          <TextField label="Type" placeholder={topic} list={typesId} {...field('type')} />
          <div className="columns">
            <TextField label="Id" placeholder="A new one" {...field('id')} />
            <TextField label="Key" placeholder="None" {...field('key')} />
            {tenant === null && (
              <TextField label="Tenant" placeholder="None" {...field('tenant')} />
            )}
          </div>
          <datalist id={typesId}>
            {lookup.types.map((type) => (
              <option key={type}>{type}</option>
            ))}
          </datalist>
          <JsonEditor
            label="Payload"
            rows={12}
            hint={schema && 'The payload matches the schema.'}
            error={
              draft.payload.trim() === ''
                ? 'Enter a JSON value.'
                : faults.length > 0 && faults.map((fault) => <p key={fault}>{fault}</p>)
            }
            {...field('payload')}
          />
          <div className="row">
            <Button
              type="submit"
              variant="primary"
              busy={publish.isPending}
              disabled={readJson(draft.payload).value === undefined}
            >
              {faults.length > 0 ? 'Publish anyway' : 'Publish the event'}
            </Button>
            {example !== undefined && (
              <Button
                onClick={() => field('payload').onChange(indentJson(compactJson(example) ?? ''))}
              >
                Use the type's example
              </Button>
            )}
          </div>
          <Failure error={publish.error} />
          {publish.data && 'offset' in publish.data && <Stored {...publish.data} />}
        </Form>
      </Panel>
      <SchemaPanel {...lookup} />
    </div>
  );
}
