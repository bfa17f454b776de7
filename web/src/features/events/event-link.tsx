import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { Place } from './queries';

/** A link to an event's page, which `subscription` narrows to one subscription. */
export function EventLink(props: { place: Place; subscription?: string; children: ReactNode }) {
  const { topic, partition, offset } = props.place;
  return (
    <Link
      to="/topics/$topic/events/$partition/$offset"
      params={{ topic, partition: String(partition), offset: String(offset) }}
      search={{ subscription: props.subscription }}
    >
      {props.children}
    </Link>
  );
}
