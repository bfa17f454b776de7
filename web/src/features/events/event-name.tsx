import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Name } from '../../components';
import { useParam, useSetParams } from '../../hooks/use-param';

/** A plain Kafka record has no id, so Millrace makes one of its topic's id, partition, epoch and offset. */
const POSITION_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}-(\d+)--?\d+-(\d+)$/;

/**
 * The name of a plain Kafka record, such as "Record 0:41"; undefined: the id is an event's own.
 * @param place a record that was moved to a dead-letter topic keeps the id of its former place
 */
export function recordNameOf(id: unknown, place?: Place): string | undefined {
  const [, partition, offset] = POSITION_ID.exec(String(id)) ?? [];
  const isThere = !place || positionText(place) === `${partition}.${offset}`;
  return offset && isThere ? `Record ${partition}:${offset}` : undefined;
}

interface NameProps {
  type: string | null;
  id?: string | null;
  /** A plain record gets its topic as its type, and that is not worth showing. */
  topic?: string;
}

/** An event's type. A plain record has its topic there, and goes by its position instead. */
export const typeOrRecordOf = ({ type, id, topic }: NameProps): string =>
  (type === topic ? recordNameOf(id) : undefined) ?? type ?? 'Expired event';

/** An event in a list: its type and its id. Only an expired event may lack them. */
export function EventName({ type, id, topic }: NameProps) {
  const title = typeOrRecordOf({ type, id, topic });
  const detail = id && title !== recordNameOf(id) && (
    <span className="mono">{id.replace(POSITION_ID, '$1:$2')}</span>
  );
  return <Name title={title} detail={detail} />;
}

/** A link that opens a side panel: it adds a search parameter to the page's URL. */
export function PanelLink(props: { param: string; value: string; children: ReactNode }) {
  const search = (old: object) => ({ ...old, [props.param]: props.value });
  return (
    // The router knows the parameters' types only for a given route.
    <Link to="." search={search as never} resetScroll={false}>
      {props.children}
    </Link>
  );
}

/** The value of a `PanelLink`'s parameter, and a function that closes its panel. */
export function usePanel(param: string): [opened: string | undefined, close: () => void] {
  const [opened] = useParam(param);
  const [cursor] = useParam('cursor');
  const setParams = useSetParams();
  return [opened, () => setParams({ [param]: undefined, cursor })];
}

/** Where an event is in its topic. */
export interface Place {
  /** Needed where a list mixes topics. */
  topic?: string;
  partition: number;
  offset: number;
}

/** A log position (partition and offset) as the value of a search parameter. */
export const positionText = ({ partition, offset }: Place): string => `${partition}.${offset}`;

/** The log position at the start of a text, if it has one. */
export function readPlace(text = ''): Place | undefined {
  const [, partition, offset] = /^(\d{1,9})\.(\d{1,15})(?:\.|$)/.exec(text) ?? [];
  return offset ? { partition: Number(partition), offset: Number(offset) } : undefined;
}

/** Adds a topic to a search parameter. No id and no topic's name contains a tilde. */
export const withTopic = (text: string, topic: string | undefined): string =>
  topic === undefined ? text : `${text}~${topic}`;
