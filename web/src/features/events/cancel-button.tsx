import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../../api/client';
import { Button, Confirm } from '../../components';
import { useStoredEvent } from './event-content';
import type { EventPosition, SubscriptionFate } from './queries';

const UNFINISHED = new Set(['pending', 'due', 'retrying', 'delayed', 'parked', 'leased']);
const RESULTS = {
  cancelled: 'The message is cancelled.',
  cancelling: 'The message is cancelled. It ends when its worker stops.',
};

/** The words of the question before a cancellation. */
export const cancelQuestion = (queue: string) => ({
  danger: true,
  title: `Cancel this message in ${queue}?`,
  action: 'End 1 message',
  children: (
    <p>
      No worker gets it from now on, and a worker that has it is told to stop. Other subscriptions
      still get the event.
    </p>
  ),
});

/** Cancels a queue's unfinished message, after a question. It needs the scope `consume`. */
export function CancelButton({
  row,
  position,
}: {
  row: SubscriptionFate;
  position: EventPosition;
}) {
  const { id } = row.subscription;
  const { stored } = useStoredEvent(position);
  const [asks, setAsks] = useState(false);
  const cancel = useMutation({
    mutationFn: () =>
      api('POST', '/v1/queues/{id}/messages/{eventId}/cancel', {
        params: { id, eventId: String(stored?.event['id']) },
        query: { partition: position.partition, offset: position.offset },
      }),
    onSuccess: () => setAsks(false),
  });
  return (
    <>
      {stored && UNFINISHED.has(row.state) && !cancel.data && (
        <Button small onClick={() => setAsks(true)}>
          Cancel the message
        </Button>
      )}
      <output className="muted small">{cancel.data && RESULTS[cancel.data.state]}</output>
      {asks && (
        <Confirm
          {...cancelQuestion(id)}
          onConfirm={cancel.mutate}
          onClose={() => setAsks(false)}
          busy={cancel.isPending}
          error={cancel.error}
        />
      )}
    </>
  );
}
