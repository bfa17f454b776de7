import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../../api/client';
import { Button, Confirm, confirming } from '../../components';
import { useSession } from '../session/session';
import { subjectOf } from '../subscriptions/title';
import type { Place } from './event-name';

interface Props {
  subscription: { id: string; status: string; consumerGroup?: string };
  place: Place;
  label?: string;
}

/** Sends an event to a webhook or a queue again, after a question. It is absent if the key may not. */
export function ResendButton({ subscription, place, label = 'Resend' }: Props) {
  const { id, status } = subscription;
  const [asks, setAsks] = useState(false);
  const { can } = useSession();
  const resend = useMutation({
    mutationFn: () =>
      api('POST', '/v1/subscriptions/{id}/resend', {
        params: { id },
        body: {
          events: [{ topic: place.topic, partition: place.partition, offset: place.offset }],
        },
      }),
    onSuccess: () => setAsks(false),
  });
  if (!can('operate')) return null;
  return (
    <>
      <Button small icon="send" onClick={() => setAsks(true)}>
        {label}
      </Button>
      <output className="muted small">{resend.isSuccess && 'The resend has started.'}</output>
      {asks && (
        <Confirm
          title={`Send this event to ${subjectOf(subscription)}?`}
          action="Send 1 event"
          {...confirming(resend)}
          onClose={() => setAsks(false)}
        >
          <p>
            {can('manage') && 'A resend ignores the filter. '}The event keeps its message id, so a
            receiver that knows the id may drop it.
          </p>
          {status !== 'active' && <p>The event waits while the subscription is {status}.</p>}
        </Confirm>
      )}
    </>
  );
}
