import { useQuery } from '@tanstack/react-query';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useState } from 'react';
import {
  Button,
  Chip,
  Empty,
  Loaded,
  Name,
  Notice,
  PageHeader,
  SearchField,
  Table,
  type Column,
} from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useSetParams } from '../../hooks/use-param';
import { formatCount, formatRate } from '../../lib/format';
import { NeedsGroups } from '../groups/group-actions';
import { DeadLetters } from '../subscriptions/health';
import {
  EVIDENCE,
  isTroubled,
  KIND_NAMES,
  messageOf,
  needsAttention,
  pageOf,
  stateOf,
  titleOf,
  troubleOf,
  type MapEdge,
  type MapNode,
  type SystemMap,
} from './boxes';
import { Drawing } from './drawing';
import { around, keyOf, type Parts } from './graph';
import { sharedPrefix } from './label';
import './map.css';
import { mapQuery } from './queries';

const route = getRouteApi('/app/map');

const REFRESH_MS = 5_000;
/** A layout of more boxes and arrows takes seconds, and nobody could read it. */
const MAX_DRAWN = 600;
/** More boxes do not fit a window, so some of the trouble could be out of sight. */
const MAX_AT_A_GLANCE = 24;
const MAX_SHORTCUTS = 8;

type MapParts = Parts<MapNode, MapEdge>;

/** The same as the picture, for screen readers and for large systems. A box without arrows has a row too. */
function Arrows({ parts: { nodes, edges } }: { parts: MapParts }) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const cell = (id: string) => {
    const node = byId.get(id);
    if (node === undefined) return <span className="muted">Nobody</span>;
    const state = stateOf(node);
    return (
      <>
        <Name
          title={<Link {...pageOf(node)}>{titleOf(node)}</Link>}
          detail={KIND_NAMES[node.kind]}
        />{' '}
        {state && (
          <Chip tone={state.tone} title={messageOf(node)}>
            {state.label}
          </Chip>
        )}{' '}
        <DeadLetters count={node.deadLetters} />
      </>
    );
  };
  const connected = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const alone = nodes.filter(({ id }) => !connected.has(id));
  const rows: (Omit<MapEdge, 'learntFrom'> & Partial<MapEdge>)[] = [
    ...edges,
    ...alone.map(({ id, perSecond }) => ({ from: id, to: '', perSecond })),
  ];
  const columns: Column<(typeof rows)[number]>[] = [
    { header: 'From', cell: ({ from }) => cell(from) },
    { header: 'To', cell: ({ to }) => cell(to) },
    {
      header: 'Rate',
      numeric: true,
      cell: (row) =>
        [row.perSecond && formatRate(row.perSecond), stateOf(row)?.label]
          .filter(Boolean)
          .join(', ') || '–',
    },
    { header: 'Learnt from', cell: ({ learntFrom }) => (learntFrom ? EVIDENCE[learntFrom] : '–') },
  ];
  return <Table label="Arrows of the map" columns={columns} rows={rows} rowKey={keyOf} />;
}

function Picture({ parts, map }: { parts: MapParts; map: SystemMap }) {
  const prefix = sharedPrefix(map.nodes.filter(({ kind }) => kind === 'topic').map(titleOf));
  return (
    <>
      <Drawing {...parts} prefix={prefix} />
      <p className="muted small">
        {prefix && (
          <>
            “…” stands for <code>{prefix}</code>{' '}
          </>
        )}
        Rates cover the last minutes. Drag to move, and zoom with Ctrl and the wheel. A dashed arrow
        is learnt from recent events. What a service writes without Millrace's client is not known.
      </p>
    </>
  );
}

/** On a large map, the trouble may be out of sight. */
function Shortcuts({ nodes }: SystemMap) {
  const troubled = nodes
    .filter(needsAttention)
    .sort((one, other) => Number(isTroubled(other)) - Number(isTroubled(one)));
  if (troubled.length === 0) return null;
  return (
    <nav className="row small map-shortcuts" aria-label="Needs attention">
      <span className="muted">Needs attention:</span>
      {troubled.slice(0, MAX_SHORTCUTS).map((node) => (
        <Link key={node.id} to="/map" search={{ around: node.id }} title={messageOf(node)}>
          <Chip tone={isTroubled(node) ? stateOf(node)!.tone : 'bad'}>
            {isTroubled(node) ? stateOf(node)!.label : `${formatCount(node.deadLetters)} dead`}:{' '}
            {titleOf(node)}
          </Chip>
        </Link>
      ))}
      {troubled.length > MAX_SHORTCUTS && `and ${troubled.length - MAX_SHORTCUTS} more`}
    </nav>
  );
}

function MapView({ map }: { map: SystemMap }) {
  const { q, around: centre, view } = route.useSearch();
  const text = useDebounced(q?.trim().toLowerCase());
  const setParams = useSetParams();
  const focused = text ? undefined : map.nodes.find(({ id }) => id === centre);
  const isLargeAndTroubled = map.nodes.length > MAX_AT_A_GLANCE && map.nodes.some(needsAttention);
  // Trouble that begins later must not replace the map that somebody is reading.
  const [openedOnTrouble] = useState(isLargeAndTroubled);
  const onlyTrouble = openedOnTrouble && isLargeAndTroubled && !text && !centre && !view;
  const parts = text
    ? around(map, (node) => titleOf(node).toLowerCase().includes(text))
    : focused
      ? around(map, (node) => node === focused)
      : onlyTrouble
        ? troubleOf(map)
        : map;
  const isTooLarge = parts.nodes.length + parts.edges.length > MAX_DRAWN;
  if (map.nodes.length === 0)
    return (
      <Empty icon="map" title="There are no topics yet.">
        The map draws itself from your topics, subscriptions and consumer groups.
      </Empty>
    );
  return (
    <>
      <search className="toolbar">
        <SearchField label="Search the map" />
        {focused && (
          <Button icon="close" onClick={() => setParams({ around: 'all' })}>
            Neighbours of {titleOf(focused)}
          </Button>
        )}
        {onlyTrouble && (
          <Button variant="primary" onClick={() => setParams({ around: 'all' })}>
            Show all {formatCount(map.nodes.length)} boxes
          </Button>
        )}
        <Button onClick={() => setParams({ view: view ? undefined : 'table' })}>
          {view ? 'Show as a picture' : 'Show as a table'}
        </Button>
      </search>
      {map.omissions.length > 0 && <Notice tone="warn">{map.omissions.join(' ')}</Notice>}
      <Shortcuts {...map} />
      {focused?.message && <p>{messageOf(focused)}</p>}
      {onlyTrouble && <p>This is only the part of the map that needs attention.</p>}
      {isTooLarge && !view && (
        <Notice>This is too much for a picture. Search for a part of it.</Notice>
      )}
      {parts.nodes.length === 0 ? (
        <Empty icon="search" title="Nothing on the map has this name." />
      ) : view || isTooLarge ? (
        <Arrows parts={parts} />
      ) : (
        <Picture key={text || centre} parts={parts} map={map} />
      )}
    </>
  );
}

function LoadedMap() {
  const query = useQuery({ ...mapQuery, refetchInterval: REFRESH_MS });
  return (
    <Loaded query={query} what="the map">
      {(map) => <MapView map={map} />}
    </Loaded>
  );
}

/** Who publishes to which topic, and who reads it. */
export function MapPage() {
  return (
    <>
      <PageHeader title="Map" description="Who publishes to which topic, and who reads it." />
      <NeedsGroups what="the map">
        <LoadedMap />
      </NeedsGroups>
    </>
  );
}
