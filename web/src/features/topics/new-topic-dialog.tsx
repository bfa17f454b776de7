import { useMutation } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { api, requireNew } from '../../api/client';
import { Confirm, confirming, TextField } from '../../components';
import { useDraft } from '../../hooks/use-draft';
import { useSession } from '../session/session';

/** Creates a topic, or adopts one that only Kafka has. */
export function NewTopicDialog({ onClose }: { onClose: () => void }) {
  const { draft, field } = useDraft({ topic: '', partitions: '', replicas: '' });
  const { topic, partitions, replicas } = draft;
  const navigate = useNavigate();
  const { topics, readsTopic } = useSession();
  const create = useMutation({
    async mutationFn() {
      const params = { topic };
      await requireNew(`The topic ${topic}`, api('GET', '/v1/topics/{topic}', { params }));
      return api('PUT', '/v1/topics/{topic}', {
        params,
        body: {
          partitions: Number(partitions) || undefined,
          replicationFactor: Number(replicas) || undefined,
        },
      });
    },
    onSuccess: ({ name }) => navigate({ to: '/topics/$topic', params: { topic: name } }),
  });
  return (
    <Confirm
      title="New topic"
      action="Create the topic"
      {...confirming(create)}
      onClose={onClose}
      disabled={!readsTopic(topic)}
    >
      {topics && <p>You are limited to these names: {topics.join(', ')}.</p>}
      <TextField
        label="Name"
        required
        {...field('topic')}
        hint="If Kafka has a topic of this name, Millrace adopts it unchanged."
        error={/[^\w.-]/.test(topic) && 'Use only letters, digits, dots, dashes and underscores.'}
      />
      <TextField
        label="Partitions"
        type="number"
        min={1}
        placeholder="4"
        {...field('partitions')}
        hint="Readers share a topic by partition. You can add partitions later, but not remove them."
      />
      <TextField
        label="Replicas"
        type="number"
        min={1}
        placeholder="The broker's default"
        {...field('replicas')}
        hint="You cannot change this later. All other settings are on the topic's page."
      />
    </Confirm>
  );
}
