import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import {
  api,
  getWithETag,
  hasStatus,
  needsForce,
  type Schemas,
  type Tagged,
} from '../../../api/client';
import { Button, Confirm, Failure, Form, Loaded, Notice } from '../../../components';
import { useLinkedControl } from '../../labels/message';
import { useChangesCatalog, useTopicName } from '../queries';
import { DeletePanel } from './delete-panel';
import { SettingFields } from './setting-fields';
import { changesOf, draftOf, risksOf, type Draft } from './settings';

type Stored = Tagged<Schemas['TopicView']>;

/** Holds only the edits, so that a refresh shows somebody else's change beside them. */
function useSettings({ body: topic, etag }: Stored) {
  const client = useQueryClient();
  const [edits, setEdits] = useState<Partial<Draft>>({});
  const draft = { ...draftOf(topic), ...edits };
  const changes = changesOf(topic, draft);
  const risks = risksOf(topic, changes);
  const save = useMutation({
    mutationFn: (force: true | void) =>
      api('PUT', '/v1/topics/{topic}', {
        params: { topic: topic.name },
        headers: { 'if-match': etag },
        body: { ...changes, allowReorder: risks.reorders, force: force ?? undefined },
      }),
    onSettled: async (saved) => {
      await client.invalidateQueries({ queryKey: ['topic', topic.name] });
      // What was typed during the request stays.
      if (saved) setEdits((now) => (now === edits ? {} : now));
    },
  });
  function edit(next: typeof edits) {
    // The error, and its offer to save anyway, were about other changes.
    if (save.isError) save.reset();
    setEdits(next);
  }
  return { draft, changed: Object.keys(changes).length > 0, risks, save, edits, edit };
}

function Risks({ deletes, reorders }: ReturnType<typeof risksOf>) {
  return (
    <>
      {deletes && <p>The topic deletes the events beyond the new limit, even undelivered ones.</p>}
      {reorders && (
        <p>
          With more partitions, a key's new events may overtake its old ones, so a debounced key can
          end with its older event. You cannot remove partitions.
        </p>
      )}
    </>
  );
}

function SettingsForm(stored: Stored) {
  const { body: topic } = stored;
  const { draft, changed, risks, save, edits, edit } = useSettings(stored);
  useLinkedControl();
  const [asking, setAsking] = useState(false);
  const mayChange = useChangesCatalog();
  // Any PUT creates a managed topic again that Kafka has lost.
  const recreates = topic.status === 'missing' && topic.managed;
  function confirm() {
    setAsking(false);
    save.mutate();
  }
  return (
    <Form
      className="stack"
      onSubmit={() => {
        if (risks.deletes || risks.reorders) setAsking(true);
        else save.mutate();
      }}
    >
      <SettingFields
        topic={topic}
        draft={draft}
        readOnly={!mayChange}
        onEdit={(part) => edit({ ...edits, ...part })}
      />
      {mayChange && (
        <div className="settings-actions stack">
          {hasStatus(save.error, 412) ? (
            <Notice tone="bad" title="Somebody has changed this topic.">
              The form now shows their settings with your changes. Check them, and save again.
            </Notice>
          ) : (
            <Failure error={save.error} />
          )}
          <div className="row">
            <Button
              type="submit"
              variant="primary"
              busy={save.isPending || !(changed || recreates)}
            >
              {recreates ? 'Create it again, empty' : 'Save'}
            </Button>
            {changed && needsForce(save.error) && (
              <Button onClick={() => save.mutate(true)}>Save anyway</Button>
            )}
            {changed && <Button onClick={() => edit({})}>Discard</Button>}
            <output className="muted small">{save.isSuccess && !changed && 'Saved.'}</output>
          </div>
        </div>
      )}
      {asking && (
        <Confirm
          title="You cannot undo this change"
          action="Save anyway"
          danger
          onConfirm={confirm}
          onClose={() => setAsking(false)}
        >
          <Risks {...risks} />
        </Confirm>
      )}
    </Form>
  );
}

/** All settings of a topic, and its deletion. A tenant's key can only read them. */
export function SettingsView() {
  const topic = useTopicName();
  const mayChange = useChangesCatalog();
  const query = useQuery({
    queryKey: ['topic', topic, 'tagged'],
    queryFn: ({ signal }) => getWithETag('/v1/topics/{topic}', { params: { topic }, signal }),
    gcTime: 0,
  });
  return (
    <div className="stack">
      <Loaded query={query} what="the settings">
        {(stored) => (
          <>
            <SettingsForm key={stored.body.uid} {...stored} />
            {mayChange && <DeletePanel topic={stored.body} etag={stored.etag} />}
          </>
        )}
      </Loaded>
    </div>
  );
}
