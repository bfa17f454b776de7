import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { api, hasStatus, reading } from '../../../api/client';
import {
  Badge,
  Confirm,
  confirming,
  deleteAction,
  DialogButton,
  Facts,
  JsonView,
  Loaded,
  Menu,
  Section,
  SelectField,
  SidePanel,
  TabPanels,
  Time,
  type Closable,
} from '../../../components';
import { useParam, useSetParams } from '../../../hooks/use-param';
import { Hidden } from '../../session/needs-scope';
import { useSession } from '../../session/session';
import { useChangesCatalog } from '../queries';
import { CHECKINGS } from '../topic-words';
import { ANY_TYPE, TYPE_PATH, typeQuery, typesQuery, type StoredType } from './queries';
import { COMPATIBILITIES, TypeDialog } from './type-dialog';

type EventType = StoredType['body'];

function useClosePanel(): () => void {
  const setParams = useSetParams();
  return () => setParams({ type: undefined, version: undefined });
}

function Examples({ examples }: Pick<EventType, 'examples'>) {
  const { can } = useSession();
  if (!can('browse') && !can('manage')) return <Hidden what="Examples" />;
  const views = examples.map((example, index) => {
    const label = `Example ${index + 1}`;
    return [label, <JsonView key={label} label={label} value={example} />] as const;
  });
  return (
    <Section title={views.length === 1 ? 'Example' : 'Examples'}>
      {views.length > 1 ? (
        <TabPanels label="Examples" tabs={Object.fromEntries(views)} />
      ) : (
        (views[0]?.[1] ?? <p className="muted small">None. A test event needs one.</p>)
      )}
    </Section>
  );
}

function Version({ schema, createdAt, compatibility, checking }: EventType) {
  const { label, meaning } = COMPATIBILITIES[compatibility];
  return (
    <>
      <JsonView label="JSON Schema" value={schema} />
      <Facts
        facts={{
          Registered: <Time value={createdAt} />,
          Compatibility: `${label}. ${meaning}`,
          'Topic setting': CHECKINGS[checking],
        }}
      />
    </>
  );
}

function OlderVersion({ newest, version }: { newest: EventType; version: number }) {
  const { topic, type, uid } = newest;
  const query = useQuery({
    queryKey: ['schema-version', uid, version],
    queryFn: reading(`${TYPE_PATH}/{version}`, { params: { topic, type, version } }),
  });
  return (
    <Loaded query={query} what="the version">
      {(older) => <Version {...older} />}
    </Loaded>
  );
}

function Schema({ newest }: { newest: EventType }) {
  const [chosen = '', setChosen] = useParam('version');
  const count = newest.version;
  if (count === 0)
    return (
      <Section title="Schema">
        <p className="muted small">This type has no schema of its own.</p>
      </Section>
    );
  // Numbers as keys would sort themselves, the oldest first.
  const older = Array.from({ length: count - 1 }, (_, index) => count - 1 - index);
  const options = {
    '': `Version ${count}, the newest`,
    ...Object.fromEntries(older.map((number) => [`v${number}`, `Version ${number}`])),
  };
  const version = older.find((number) => `v${number}` === chosen);
  const select = (
    <SelectField
      hideLabel
      label="Version"
      options={options}
      value={version ? chosen : ''}
      onChange={setChosen}
    />
  );
  return (
    <Section title="Schema" actions={select}>
      {version ? <OlderVersion newest={newest} version={version} /> : <Version {...newest} />}
    </Section>
  );
}

function DeleteDialog({ stored, onClose }: Closable & { stored: StoredType }) {
  const { topic, type } = stored.body;
  const client = useQueryClient();
  const closePanel = useClosePanel();
  const deletion = useMutation({
    mutationFn: () =>
      api('DELETE', TYPE_PATH, { params: { topic, type }, headers: { 'if-match': stored.etag } }),
    onSuccess: () => {
      closePanel();
      // Only the list: the type itself is gone.
      return client.invalidateQueries({ queryKey: typesQuery(topic).queryKey, exact: true });
    },
    onError: (error) =>
      hasStatus(error, 412) && client.invalidateQueries({ queryKey: typesQuery(topic).queryKey }),
  });
  return (
    <Confirm
      title={`Delete ${type}?`}
      action="Delete the event type"
      danger
      {...confirming(deletion)}
      onClose={onClose}
    >
      <p>
        Its description, its examples and all versions of its schema are deleted. Events and filters
        stay. A topic that requires schemas may then refuse events of this type.
      </p>
    </Confirm>
  );
}

function Actions({ stored }: { stored: StoredType }) {
  const { topic } = stored.body;
  return (
    <>
      <DialogButton
        icon="edit"
        dialog={(close) => <TypeDialog topic={topic} stored={stored} onClose={close} />}
      >
        Edit
      </DialogButton>
      <Menu items={[deleteAction((close) => <DeleteDialog stored={stored} onClose={close} />)]} />
    </>
  );
}

/** An event type beside the list: its description, examples and the versions of its schema. */
export function TypePanel({ topic, type }: { topic: string; type: string }) {
  const query = useQuery(typeQuery(topic, type));
  const mayChange = useChangesCatalog();
  const stored = query.data;
  return (
    <SidePanel
      title={type}
      subtitle={type === ANY_TYPE && 'All types without a schema of their own'}
      badges={stored?.body.deprecated && <Badge tone="warn">Deprecated</Badge>}
      actions={stored && mayChange && <Actions stored={stored} />}
      onClose={useClosePanel()}
    >
      <Loaded query={query} what="the event type">
        {({ body }) => (
          <>
            {body.description && <p className="type-description">{body.description}</p>}
            {type !== ANY_TYPE && <Examples examples={body.examples} />}
            <Schema newest={body} />
          </>
        )}
      </Loaded>
    </SidePanel>
  );
}
