import type { Schemas } from '../../../../api/client';
import { Notice, Table, type Column } from '../../../../components';
import { formatCount, plural } from '../../../../lib/format';
import { useSession } from '../../../session/session';
import type { Subscription } from '../../queries';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';

type Move = Schemas['SoughtPartitionView'];

const EFFECTS: Record<Subscription['kind'], string> = {
  webhook:
    'Dead deliveries stay. Pending retries before the new offsets are skipped, and later ones start over.',
  queue:
    'Dead jobs stay. Running and delayed jobs before the new offsets are skipped, and later ones start over.',
  stream: 'Connected readers continue at the new offsets.',
  batch: 'Open batches are dropped. Files stay, and replayed events go into new files.',
};

const columns: Column<Move>[] = [
  { header: 'Partition', cell: ({ partition }) => partition },
  { header: 'From', numeric: true, cell: ({ from }) => formatCount(from) },
  { header: 'To', numeric: true, cell: ({ to }) => formatCount(to) },
  {
    header: 'Effect',
    numeric: true,
    cell: ({ from, to }) =>
      from === to
        ? 'stays'
        : `${to < from ? 'replays' : 'skips'} ${formatCount(Math.abs(to - from))}`,
  },
];

/** These events can lie before the position, so the offsets of a seek do not show them. */
function unfinishedOf(stats: SubscriptionStats): number {
  if ('pending' in stats) return stats.pending;
  return 'backlog' in stats
    ? stats.running + stats.delayed + stats.retrying + stats.waitingInOrder
    : 0;
}

/** The result of a seek's dry run, and its side effects. */
export function SeekPreview({ partitions }: { partitions: readonly Move[] }) {
  const { kind, status, filter, tenant } = useSubscription();
  const { data: stats } = useStats();
  const waiting = stats ? unfinishedOf(stats) : 0;
  const back = partitions.reduce((sum, { from, to }) => sum + Math.max(0, from - to), 0);
  const ahead = partitions.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);
  // Offsets count the events of all tenants.
  const showsOffsets = useSession().tenant === null;
  const bound = filter || tenant ? 'up to ' : '';
  const events = (count: number) => (showsOffsets ? bound + plural(count, 'event') : 'events');
  const effects = [back > 0 && `replays ${events(back)}`, ahead > 0 && `skips ${events(ahead)}`];
  const summary = effects.filter(Boolean).join(' and ') || 'changes no offset';
  return (
    <>
      <Notice tone={ahead + waiting > 0 ? 'warn' : 'info'} title={`This ${summary}.`}>
        {showsOffsets &&
          (filter || tenant) &&
          'The numbers include events that the subscription does not match. '}
        {EFFECTS[kind]}
        {waiting > 0 && <strong> This affects up to {plural(waiting, 'unfinished event')}.</strong>}
      </Notice>
      {showsOffsets && (
        <Table
          label="Offsets"
          columns={columns}
          rows={partitions}
          rowKey={(move) => move.partition}
        />
      )}
      {status === 'active' && (
        <p className="muted small">
          The subscription keeps reading until you confirm, and may get those events twice. To
          prevent that, pause it first.
        </p>
      )}
    </>
  );
}
