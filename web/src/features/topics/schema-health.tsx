import { useQuery } from '@tanstack/react-query';
import { reading } from '../../api/client';
import { Failure, Notice } from '../../components';
import { Message } from '../labels/message';

/** Warns of a topic's recent schema faults. Needs the ability `inspect`. */
export function SchemaHealth({ topic }: { topic: string }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['topic', topic, 'schema-faults'],
    queryFn: reading('/v1/topics/{topic}/schema-faults', { params: { topic } }),
  });
  if (data?.health.state !== 'faulty')
    return <Failure title="Could not load the schema faults." error={error} onRetry={refetch} />;
  return (
    <Notice tone="warn" title="Events break their schema.">
      <Message text={data.health.message ?? ''} />
    </Notice>
  );
}
