import { api } from '../../../../api/client';
import { Button, ConfirmButton, DialogButton, Failure } from '../../../../components';
import { CancelJob, RejectJob } from '../../../events/cancel-button';
import { IfAble } from '../../../session/needs-scope';
import type { WorkRecord } from '../../deliveries/record';
import { retryNow, useOperation } from '../actions/use-operation';
import { DeleteLettersDialog } from '../dead-letters/delete-letters-dialog';
import { RetryDialog } from '../dead-letters/retry-dialog';
import { useSubscription } from '../use-subscription';
import { isKeptDead } from './columns';

/** Without either: all. */
type Choice = Parameters<typeof retryNow>[1];

/** Ends the delay or the backoff of the chosen ones. */
export function RunNow({ label, ...choice }: Choice & { label: string }) {
  const { id, status } = useSubscription();
  const retry = useOperation(() => retryNow(id, choice));
  if (status !== 'active') return null;
  return (
    <>
      <Button small busy={retry.busy} onClick={() => retry.start()}>
        {label}
      </Button>
      <Failure error={retry.error} title="Could not start the retry." />
    </>
  );
}

/** Retries or deletes the chosen dead ones. `which` ends the buttons' labels. */
export function DeadActions({ which, ...choice }: Choice & { which?: string }) {
  const button = { small: true, disabled: choice.ids?.length === 0 };
  const deleted = choice.ids || choice.group ? choice : { all: true as const };
  return (
    <>
      <DialogButton {...button} dialog={(close) => <RetryDialog {...choice} onClose={close} />}>
        Retry {which}
      </DialogButton>
      <IfAble to="manage">
        <DialogButton
          {...button}
          dialog={(close) => <DeleteLettersDialog {...deleted} onClose={close} />}
        >
          Delete {which}
        </DialogButton>
      </IfAble>
    </>
  );
}

function RunAgain({ job: { partition, offset } }: { job: WorkRecord }) {
  const call = { params: { id: useSubscription().id }, body: { events: [{ partition, offset }] } };
  const send = () => api('POST', '/v1/subscriptions/{id}/resend', call);
  return (
    <ConfirmButton label="Run again" title="Run again?" action="Run" send={send} changes="delivery">
      <p>A worker gets this job once more.</p>
    </ConfirmButton>
  );
}

/** What a row's state allows. A delivery is resent from its side panel. */
export function RowActions({ record }: { record: WorkRecord }) {
  const { id, kind } = useSubscription();
  const { state, reason, partition, offset } = record;
  const row = { ids: [record.id], partition, offset };
  const isJob = (...states: WorkRecord['state'][]) => kind === 'queue' && states.includes(state);
  return (
    <div className="failure-actions">
      {isKeptDead(record) && <DeadActions {...row} />}
      {state === 'retrying' && <RunNow label="Retry now" {...row} />}
      {state === 'delayed' && <RunNow label="Run now" {...row} />}
      {isJob('retrying') && <RejectJob queue={id} job={record} />}
      {isJob('waiting', 'delayed', 'running', 'retrying') && <CancelJob queue={id} job={record} />}
      {isJob('completed', 'cancelled', 'skipped') && reason !== 'superseded' && (
        <RunAgain job={record} />
      )}
    </div>
  );
}
