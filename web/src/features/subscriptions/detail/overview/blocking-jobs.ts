import { useQuery } from '@tanstack/react-query';
import { reading } from '../../../../api/client';
import { keyTextOf } from '../../../events/event-key';
import { useSession } from '../../../session/session';
import { useStats, useSubscription } from '../use-subscription';
import { finding, type Finding } from './findings';

const REFRESH_MS = 5_000;
const SEARCHED = 100;
const SHOWN = 5;

/** Names the retrying jobs of a queue that hold up their partitions, each with its error. */
export function useBlockingJobs(): { findings: Finding[]; error: Error | null } {
  const { id, uid, queue } = useSubscription();
  const { can } = useSession();
  const stats = useStats().data;
  const hasRetries = stats !== undefined && 'retrying' in stats && stats.retrying > 0;
  const enabled = Boolean(queue?.ordering.includes('partition')) && hasRetries && can('inspect');
  const request = { params: { id }, query: { state: 'retrying', limit: SEARCHED } } as const;
  const { data: page, error } = useQuery({
    queryKey: ['delivery', uid, 'blocking-jobs'],
    queryFn: reading('/v1/queues/{id}/jobs', request),
    enabled,
    refetchInterval: REFRESH_MS,
  });
  if (!enabled) return { findings: [], error: null };
  const isWhole = queue!.ordering === 'partition';
  const findings = (page?.data ?? [])
    .filter((job) => isWhole || keyTextOf(job) === undefined)
    .slice(0, SHOWN)
    .map(({ partition, offset, error: fault }) =>
      finding(
        'warn',
        `Offset ${offset} blocks ${isWhole ? '' : 'the jobs without a key in '}partition ${partition}.`,
        fault?.message ?? '',
        'jobs',
        'retrying',
      ),
    );
  return { findings, error };
}
