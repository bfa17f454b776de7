import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { api, hasStatus, needsForce, type Schemas } from '../../../api/client';
import { Confirm, confirming, DialogButton, Panel, type Closable } from '../../../components';

interface Props {
  topic: Schemas['TopicView'];
  etag: string;
}

const effectOf = ({ managed }: Props['topic']) =>
  managed
    ? 'Deletes the topic with all its events and event types. You cannot undo this.'
    : 'Millrace forgets the topic and its event types. The events stay in Kafka.';

function DeleteDialog({ topic, etag, onClose }: Props & Closable) {
  const client = useQueryClient();
  const navigate = useNavigate();
  const queryKey = ['topic', topic.name];
  const deletion = useMutation({
    mutationFn: (force: boolean) =>
      api('DELETE', '/v1/topics/{topic}', {
        params: { topic: topic.name },
        query: { data: topic.managed ? 'delete' : undefined, force },
        headers: { 'if-match': etag },
      }),
    onSuccess: async () => {
      await navigate({ to: '/topics' });
      await client.invalidateQueries({ queryKey, refetchType: 'none' });
    },
    onError: (error) => hasStatus(error, 412) && client.invalidateQueries({ queryKey }),
  });
  const force = needsForce(deletion.error);
  const action = topic.managed ? 'Delete the topic and its events' : 'Remove the topic';
  return (
    <Confirm
      title={`Delete ${topic.name}?`}
      action={force ? 'Delete it anyway' : action}
      danger
      mustType={topic.name}
      {...confirming(deletion, force)}
      onClose={onClose}
    >
      <p>{effectOf(topic)}</p>
    </Confirm>
  );
}

/** Deletes a topic once its name was typed. */
export function DeletePanel(props: Props) {
  return (
    <Panel>
      <div className="spread">
        <div>
          <h2>Delete the topic</h2>
          <p className="muted small">{effectOf(props.topic)} Delete its subscriptions first.</p>
        </div>
        <DialogButton dialog={(close) => <DeleteDialog {...props} onClose={close} />}>
          Delete…
        </DialogButton>
      </div>
    </Panel>
  );
}
