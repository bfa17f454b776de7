import { useQuery } from '@tanstack/react-query';
import { getRouteApi, useNavigate } from '@tanstack/react-router';
import { api, hasStatus, type Schemas } from '../../../../api/client';
import { DialogButton, Empty, Facts, JsonView, Loaded, Panel, Time } from '../../../../components';
import { EventName } from '../event-name';
import { FaultView } from '../fault';
import { useSubscription } from '../use-subscription';
import { DeleteLettersDialog } from './delete-letters-dialog';
import { RedriveDialog } from './redrive-dialog';

const route = getRouteApi('/app/subscriptions/$id/dead-letters/$letter');

function Contents({ letter }: { letter: Schemas['DeadLetterWithEventView'] }) {
  return (
    <>
      <Facts
        facts={{
          Event: <EventName event={letter} />,
          'Message id': <code>{letter.messageId}</code>,
          Key: letter.key,
          Attempts: letter.attempts,
          'Dead since': <Time value={letter.deadAt} />,
          'Last error': <FaultView fault={letter.error} />,
          'Kafka headers': letter.headers.length > 0 && (
            <JsonView label="Kafka headers" value={letter.headers} />
          ),
        }}
      />
      <JsonView label="The event" value={letter.event} />
    </>
  );
}

/** One dead letter with its error and its event. */
export function LetterView() {
  const { id, uid } = useSubscription();
  const { letter: deadLetterId } = route.useParams();
  const navigate = useNavigate();
  const query = useQuery({
    queryKey: ['dead-letter', uid, deadLetterId],
    queryFn: ({ signal }) =>
      api('GET', '/v1/subscriptions/{id}/dead-letters/{deadLetterId}', {
        params: { id, deadLetterId },
        signal,
      }),
    gcTime: 0,
  });
  if (hasStatus(query.error, 404))
    return (
      <Panel>
        <Empty title="There is no such dead letter.">It may have been redriven or deleted.</Empty>
      </Panel>
    );
  const ids = [deadLetterId];
  const toList = () => navigate({ to: '/subscriptions/$id/dead-letters', params: { id } });
  const actions = (
    <>
      <DialogButton
        dialog={(close) => <DeleteLettersDialog ids={ids} onClose={close} onDeleted={toList} />}
      >
        Delete the dead letter
      </DialogButton>
      <DialogButton
        variant="primary"
        dialog={(close) => <RedriveDialog ids={ids} onClose={close} />}
      >
        Redrive
      </DialogButton>
    </>
  );
  return (
    <Panel title={`Dead letter ${deadLetterId}`} actions={actions}>
      <Loaded query={query} what="the dead letter">
        {(letter) => <Contents letter={letter} />}
      </Loaded>
    </Panel>
  );
}
