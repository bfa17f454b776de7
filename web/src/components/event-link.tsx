import { Link } from '@tanstack/react-router';
import type { ComponentProps } from 'react';

interface Props extends Pick<ComponentProps<'a'>, 'children' | 'className' | 'target' | 'title'> {
  position: { topic: string; partition: number; offset: number };
  subscription?: string;
}

/** A link to an event's page, which `subscription` narrows to one subscription. */
export function EventLink({
  position: { topic, partition, offset },
  subscription,
  ...link
}: Props) {
  return (
    <Link
      to="/topics/$topic/events/$partition/$offset"
      params={{ topic, partition: String(partition), offset: String(offset) }}
      search={{ subscription }}
      {...link}
    />
  );
}
