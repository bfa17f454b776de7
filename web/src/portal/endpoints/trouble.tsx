import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { Button, Failure, Notice, Time } from '../../components/portable';
import { formatZonedTime, plural } from '../../lib/format';
import { expectAttempts } from '../deliveries/queries';
import { api, useSession } from '../session';
import { useProgress, useShowChange, type Endpoint, type Progress } from './queries';
import { countOfEvents, isStopped } from './status';

const EVER = new Date(0).toISOString();
const UNKNOWN = 'The number of outstanding events is not available right now.';

/** Undefined: the endpoint is not in trouble. */
function headlineOf(endpoint: Endpoint, progress?: Progress): string | undefined {
  const since = (word: string, time: string) =>
    `This endpoint has been ${word} since ${formatZonedTime(time)}.`;
  if (isStopped(endpoint) || (!progress && endpoint.status === 'failing'))
    return since(endpoint.status, endpoint.statusSince);
  if (!progress || !(progress.dead || progress.nextAttemptAt)) return undefined;
  const { failingSince } = progress;
  return failingSince ? since('failing', failingSince) : 'Some events have not arrived.';
}

function causeOf({ status, statusMessage }: Endpoint, progress?: Progress): string | null {
  if (status === 'paused') return 'New events wait for a limited time, until you resume it.';
  if (status === 'disabled' || !progress?.lastFailure) return statusMessage;
  const { responseStatus, message } = progress.lastFailure;
  return (responseStatus ?? 0) >= 300
    ? `The last failed request got the status ${responseStatus}.`
    : message;
}

function Counts({ waiting, dead, nextAttemptAt }: Progress) {
  return (
    <p>
      {waiting.events > 0 &&
        `${countOfEvents(waiting, 'event is waiting', 'events are waiting')}. `}
      {dead > 0 && `${plural(dead, 'delivery is', 'deliveries are')} dead. `}
      {nextAttemptAt && (
        <>
          Next attempt: <Time relative planned value={nextAttemptAt} />.
        </>
      )}
    </p>
  );
}

/** Activates the endpoint, and sends all that it has missed. Ending a pause repeats no event. */
function useRepair({ id, status }: Endpoint, onDone: () => Promise<unknown>) {
  const showChange = useShowChange();
  const params = { id };
  return useMutation({
    async mutationFn() {
      // A disabled endpoint sends nothing yet, so the count is complete.
      const sending =
        status === 'paused'
          ? null
          : await api('POST', '/v1/portal/endpoints/{id}/retry', {
              params,
              body: { since: EVER },
            });
      if (isStopped({ status }))
        await showChange(id, await api('POST', '/v1/portal/endpoints/{id}/resume', { params }));
      expectAttempts();
      await onDone();
      return sending;
    },
  });
}

const ACTIONS: Partial<Record<Endpoint['status'], string>> = {
  paused: 'Resume',
  disabled: 'Enable and send all',
};
const TONES = { active: 'warn', failing: 'warn', paused: 'info', disabled: 'bad' } as const;

/** Says why events have not arrived, and how many. Its button sends them, and it reports the end. */
export function Trouble({ endpoint }: { endpoint: Endpoint }) {
  const { readOnly } = useSession();
  const { data: progress, error, refetch } = useProgress(endpoint.id);
  const repair = useRepair(endpoint, refetch);
  const headline = headlineOf(endpoint, progress);
  // The end is remembered, because new events soon wait again.
  const [end, setEnd] = useState({ of: 0, isShown: false });
  const isSending = Boolean(repair.data) && end.of !== repair.submittedAt;
  if (isSending && !headline && progress?.waiting.events === 0 && progress.waiting.isExact)
    setEnd({ of: repair.submittedAt, isShown: true });
  if (headline && end.isShown) setEnd({ ...end, isShown: false });

  if (error && !headline) return <Notice tone="warn">{UNKNOWN}</Notice>;
  if (end.isShown && repair.data)
    return (
      <Notice tone="good" title="This endpoint has caught up.">
        {countOfEvents(repair.data, 'event was', 'events were')} outstanding. None is left.
      </Notice>
    );
  if (!headline && !isSending) return null;
  const action = headline && !readOnly && (
    <Button icon="play" busy={repair.isPending} onClick={() => repair.mutate()}>
      {ACTIONS[endpoint.status] ?? 'Send all now'}
    </Button>
  );
  return (
    <>
      <Notice
        tone={headline ? TONES[endpoint.status] : 'info'}
        title={headline ?? 'The events are being sent.'}
        action={action}
      >
        {headline && causeOf(endpoint, progress)}
        {progress && <Counts {...progress} />}
        {error && <p>{UNKNOWN}</p>}
      </Notice>
      <Failure error={repair.error} />
    </>
  );
}
