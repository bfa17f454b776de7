import { useState } from 'react';
import { api } from '../../api/client';
import { ConfirmButton } from '../../components';
import { useSession } from '../session/session';
import { useStoredEvent } from './event-content';
import type { EventPosition, EventDelivery } from './queries';

const UNFINISHED = new Set(['waiting', 'delayed', 'running', 'retrying']);
const RESULTS = {
  cancelled: 'The job is cancelled.',
  cancelling: 'The job is cancelled. It ends when its worker stops.',
};

interface Props {
  queue: string;
  job: { id: string; partition: number; offset: number };
  label?: string;
  onResult?: (text: string) => void;
}

/** Cancels a queue's job, after a question. It is absent if the key may not. */
export function CancelJob({ queue, job, label = 'Cancel', onResult }: Props) {
  const { id: jobId, partition, offset } = job;
  if (!useSession().can('cancelJobs')) return null;
  async function send() {
    const call = { params: { id: queue, jobId }, query: { partition, offset } };
    const { state } = await api('POST', '/v1/queues/{id}/jobs/{jobId}/cancel', call);
    onResult?.(state === 'running' ? RESULTS.cancelling : RESULTS.cancelled);
  }
  const words = { title: `Cancel this job in ${queue}?`, action: 'End 1 job' };
  return (
    <ConfirmButton label={label} danger {...words} send={send} changes="delivery">
      <p>
        The job will not start again, and any worker running it is told to stop. Other subscriptions
        still get the event.
      </p>
    </ConfirmButton>
  );
}

/** Makes a queue's waiting job a dead letter, after a question. It is absent if the key may not. */
export function RejectJob({
  queue,
  job: { id: jobId, partition, offset },
}: Pick<Props, 'queue' | 'job'>) {
  if (!useSession().can('cancelJobs')) return null;
  const call = { params: { id: queue, jobId }, query: { partition, offset }, body: {} };
  const send = () => api('POST', '/v1/queues/{id}/jobs/{jobId}/reject', call);
  const words = { title: `Reject this job in ${queue}?`, action: 'Reject 1 job' };
  return (
    <ConfirmButton label="Reject" danger {...words} send={send} changes="delivery">
      <p>The job becomes a dead letter, which you can retry. The next job of its key goes on.</p>
    </ConfirmButton>
  );
}

/** Offers `CancelJob` beside an unfinished delivery, and shows the result. */
export function CancelButton({ row, position }: { row: EventDelivery; position: EventPosition }) {
  const { stored } = useStoredEvent(position);
  const [result, setResult] = useState<string>();
  return (
    <>
      {stored && UNFINISHED.has(row.state) && !result && (
        <CancelJob
          queue={row.subscription.id}
          job={{ ...position, id: String(stored.event['id']) }}
          label="Cancel the job"
          onResult={setResult}
        />
      )}
      <output className="muted small">{result}</output>
    </>
  );
}
