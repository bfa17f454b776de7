import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { ResponseOf } from '../../api/client';
import { ListNotice, NONE, Sparkline, Table, type Column } from '../../components';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { formatBytes, formatCompact, formatCount } from '../../lib/format';
import { TopicBadges } from './topic-badges';
import { checkingOf, retentionOf, type Topic } from './topic-words';

type Figures = ResponseOf<'GET', '/v1/activity/topics'>['data'][number];
type Row = Figures & Partial<Pick<Topic, 'status'>>;

const uidOf = ({ uid }: { uid: string }) => uid;

const NAME: Column<Topic | Row> = {
  header: 'Topic',
  wide: true,
  cell: (topic) => (
    <span className="topic-name whole-text">
      <Link to="/topics/$topic" params={{ topic: topic.name }}>
        {topic.name}
      </Link>
      <TopicBadges topic={topic} />
    </span>
  ),
};

const SETTINGS: Column<Topic | Row>[] = [
  { header: 'Keeps events', secondary: true, cell: retentionOf },
  {
    header: 'Schemas',
    secondary: true,
    cell: (topic) => (topic.checkSchemas ? checkingOf(topic) : NONE),
  },
];

const FIGURES: Column<Row>[] = [
  {
    header: 'Events',
    sort: 'published',
    numeric: true,
    cell: ({ published, trend }) => (
      <span className="topic-rate" title={formatCount(published)}>
        {published ? `${formatCompact(published)}/h` : NONE}
        {/* The running step would draw a drop. */}
        <Sparkline values={trend.slice(0, -1)} />
      </span>
    ),
  },
  {
    header: 'Size',
    sort: 'sizeBytes',
    numeric: true,
    cell: ({ sizeBytes }) => (sizeBytes ? formatBytes(sizeBytes) : NONE),
  },
  {
    header: 'Subscriptions',
    sort: 'subscriptions',
    numeric: true,
    cell: ({ subscriptions }) => (subscriptions ? formatCount(subscriptions) : NONE),
  },
];

/** Topics without figures. */
export function SettingsTable(props: { rows: readonly Topic[]; empty: ReactNode }) {
  return <Table<Topic> label="Topics" columns={[NAME, ...SETTINGS]} rowKey={uidOf} {...props} />;
}

interface FiguresProps {
  latest: readonly Figures[];
  /** Names the page, search and order. */
  view: string;
  catalog?: readonly Topic[];
  empty: ReactNode;
}

/** One page of topics. Their figures stay current, and the rows stay in place. */
export function FiguresTable({ latest, view, catalog, empty }: FiguresProps) {
  const { rows, ...changes } = useSteadyRows(latest, uidOf, view);
  const statuses = new Map(catalog?.map(({ uid, status }) => [uid, status]));
  return (
    <>
      <Table<Row>
        label="Topics"
        columns={[{ ...NAME, sort: 'name' }, ...SETTINGS, ...FIGURES]}
        defaultSort="name"
        rows={rows.map((row) => ({ ...row, status: statuses.get(row.uid) }))}
        rowKey={uidOf}
        empty={empty}
      />
      <ListNotice {...changes} />
    </>
  );
}
