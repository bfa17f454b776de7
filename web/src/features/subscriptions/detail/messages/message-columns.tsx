import { api, type Schemas } from '../../../../api/client';
import { Chip, ConfirmRequest, DialogButton, Time, type Column } from '../../../../components';
import { compactJson } from '../../../../lib/json';
import { keyTextOf } from '../../../events/event-key';
import { EventName, PanelLink, placeText } from '../../../events/event-name';
import { useSubscription } from '../use-subscription';

/** A row of a queue's list. */
export type Message = Schemas['JobView'];

const excerpt = (value: unknown) =>
  value !== undefined && <span className="mono">{compactJson(value)?.slice(0, 200)}</span>;

const progressOf = ({ progress }: Message) =>
  typeof progress === 'number' && progress >= 0 && progress <= 100 ? (
    <>
      {progress}{' '}
      <progress className="job-progress" aria-label="Progress" max={100} value={progress} />
    </>
  ) : (
    excerpt(progress)
  );

function statusOf({ reason }: Message) {
  if (reason === 'cancelling') return <Chip tone="warn">Cancelling</Chip>;
  return reason && <Chip>{reason === 'ordering' ? 'Behind its key' : reason}</Chip>;
}

/** The columns in which one of these messages has something to show. */
export function columnsFor(messages: readonly Message[]): Column<Message>[] {
  const columns: Column<Message>[] = [
    {
      header: 'Message',
      wide: true,
      cell: (each) => (
        <PanelLink
          param={each.state === 'dead' ? 'letter' : 'event'}
          value={each.state === 'dead' ? each.id : placeText(each)}
        >
          <EventName type={each.type} id={each.eventId} />
        </PanelLink>
      ),
    },
    { header: 'Data', wide: true, secondary: true, cell: ({ data }) => excerpt(data) },
    { header: 'Tenant', secondary: true, cell: ({ tenant }) => tenant },
    { header: 'Key', secondary: true, cell: (each) => keyTextOf(each)?.slice(0, 40) },
    { header: 'Status', cell: statusOf },
    { header: 'Progress', wide: true, cell: progressOf },
    { header: 'Result', wide: true, cell: (each) => each.resultError ?? excerpt(each.result) },
    { header: 'Last error', wide: true, cell: ({ error }) => error?.message },
    { header: 'Attempts', numeric: true, secondary: true, cell: ({ attempts }) => attempts },
    { header: 'Worker', secondary: true, cell: ({ debug }) => debug?.worker },
    {
      header: 'Published',
      secondary: true,
      cell: ({ createdAt }) => createdAt && <Time relative value={createdAt} />,
    },
    { header: 'Started', cell: ({ startedAt: at }) => at && <Time relative value={at} /> },
    {
      header: 'Runs',
      cell: ({ nextAttemptAt: at }) => at && <Time relative planned value={at} />,
    },
  ];
  return columns.filter(({ cell }) => messages.map(cell).some(Boolean));
}

/** Resends a finished message, after a question. */
export function RunAgain({ message: { partition, offset } }: { message: Message }) {
  const call = { params: { id: useSubscription().id }, body: { events: [{ partition, offset }] } };
  const send = () => api('POST', '/v1/subscriptions/{id}/resend', call);
  const ask = (close: () => void) => (
    <ConfirmRequest title="Run again?" action="Run" send={send} changes="delivery" onClose={close}>
      <p>A worker gets this message once more.</p>
    </ConfirmRequest>
  );
  return (
    <DialogButton small dialog={ask}>
      Run again
    </DialogButton>
  );
}
