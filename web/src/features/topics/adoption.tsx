import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { api, MillraceError, reading } from '../../api/client';
import {
  Confirm,
  confirming,
  DialogButton,
  Failure,
  Panel,
  Table,
  type Closable,
  type Column,
} from '../../components';
import { useSession } from '../session/session';
import { topicQuery, useChangesCatalog } from './queries';

const SHOWN = 20;

/** Whether a 404 says that Kafka has the topic, and that this key may adopt it. */
export const offersAdoption = (error: unknown): boolean =>
  error instanceof MillraceError && error.problem['adoptable'] === true;

function AdoptDialog({ topic, onClose }: Closable & { topic: string }) {
  const navigate = useNavigate();
  const queryClient = useQueryClient();
  const adopt = useMutation({
    mutationFn: () =>
      api('PUT', '/v1/topics/{topic}', { params: { topic }, query: { adopt: true }, body: {} }),
    onSuccess: (adopted) => {
      queryClient.setQueryData(topicQuery(topic).queryKey, adopted);
      return navigate({ to: '/topics/$topic', params: { topic } });
    },
  });
  return (
    <Confirm
      title={`Adopt ${topic}?`}
      action="Adopt the topic"
      {...confirming(adopt)}
      onClose={onClose}
    >
      <p>
        Millrace adds the topic to its catalog, and changes nothing in Kafka. Keys that are not
        limited to other topics can then read it or publish to it, as their scopes allow.
      </p>
    </Confirm>
  );
}

/** Adopts a topic of Kafka after a confirmation, and opens its page. */
export function AdoptButton({ topic, variant }: { topic: string; variant?: 'primary' }) {
  return (
    <DialogButton
      variant={variant}
      small={variant === undefined}
      aria-label={`Adopt ${topic}`}
      dialog={(close) => <AdoptDialog topic={topic} onClose={close} />}
    >
      Adopt
    </DialogButton>
  );
}

const columns: Column<{ name: string }>[] = [
  { header: 'Topic', cell: ({ name }) => name },
  { header: 'Actions', hideHeader: true, cell: ({ name }) => <AdoptButton topic={name} /> },
];

/** The topics that only Kafka has, if there are any and the key may know them. */
export function AdoptableTopics({ q }: { q: string | undefined }) {
  const { topics, subscriptions } = useSession();
  const { data, error, refetch } = useQuery({
    queryKey: ['topics', 'adoptable', q],
    queryFn: reading('/v1/adoptable-topics', { query: { q, limit: SHOWN } }),
    enabled: useChangesCatalog() && topics === null && subscriptions === null,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  if (!data?.data.length)
    return <Failure title="Could not load Kafka's other topics." error={error} onRetry={refetch} />;
  const more = data.nextCursor ? ` These are the first ${SHOWN}: search for others by name.` : '';
  return (
    <Panel
      title="Other topics in Kafka"
      description={`Adopt a topic to browse it and to subscribe to it.${more}`}
    >
      <Table
        label="Other topics in Kafka"
        columns={columns}
        rows={data.data}
        rowKey={({ name }) => name}
      />
    </Panel>
  );
}
