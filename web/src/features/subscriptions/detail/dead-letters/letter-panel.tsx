import { useQuery } from '@tanstack/react-query';
import { hasStatus, reading, type Schemas } from '../../../../api/client';
import {
  Chip,
  deleteAction,
  DialogButton,
  Empty,
  Facts,
  Loaded,
  Menu,
  Section,
  SidePanel,
  Time,
  type Closable,
} from '../../../../components';
import {
  CopySection,
  EventDetails,
  Payload,
  Subtitle,
  titleOf,
} from '../../../events/event-content';
import { readPlace } from '../../../events/event-name';
import { OpenEventButton } from '../../../events/event-panel';
import { StackTrace } from '../../../events/stack-trace';
import { Hidden, IfAble } from '../../../session/needs-scope';
import { useSession } from '../../../session/session';
import { nounsOf } from '../../kinds';
import { FaultView } from '../fault';
import { useSubscription } from '../use-subscription';
import { DeleteLettersDialog } from './delete-letters-dialog';
import { RetryDialog } from './retry-dialog';

type Letter = Schemas['DeadLetterWithEventView'];

function Contents({ letter }: { letter: Letter }) {
  const { can } = useSession();
  const record = { topic: useSubscription().topic, ...letter };
  return (
    <>
      <Section title="Last error">
        <FaultView fault={letter.error} />
        {letter.debug?.stack && <StackTrace stack={letter.debug.stack} />}
        <Facts
          facts={{
            Worker: letter.debug?.worker,
            Attempts: letter.attempts,
            'Dead since': <Time value={letter.deadAt} />,
          }}
        />
      </Section>
      {letter.moveError && (
        <Section title="Not moved to the dead-letter topic">
          <FaultView fault={letter.moveError} />
        </Section>
      )}
      <Section title="Payload">
        {can('readOutcomes') ? <Payload event={letter.event} /> : <Hidden what="Payloads" />}
      </Section>
      <Section title="Details">
        <EventDetails of={record} />
      </Section>
      <CopySection topic={record.topic} partition={record.partition} offset={record.offset} />
    </>
  );
}

function LetterActions({ letter }: { letter: Letter }) {
  const { topic, kind } = useSubscription();
  const choice = { ids: [letter.id], partition: letter.partition, offset: letter.offset };
  const remove = (close: () => void) => <DeleteLettersDialog {...choice} onClose={close} />;
  return (
    <>
      <OpenEventButton position={{ topic, ...letter }} />
      <IfAble to="operate">
        <DialogButton
          small
          variant="primary"
          dialog={(close) => <RetryDialog {...choice} onClose={close} />}
        >
          Retry
        </DialogButton>
      </IfAble>
      <IfAble to="manage">
        <Menu label={`Actions of the ${nounsOf(kind).one}`} items={[deleteAction(remove)]} />
      </IfAble>
    </>
  );
}

/**
 * One dead letter with its event and its error. `id` is its message id, perhaps with `~` and its
 * log position.
 */
export function LetterPanel(props: Closable & { id: string }) {
  const { id, uid, kind, topic } = useSubscription();
  const { one } = nounsOf(kind);
  const [messageId = '', place] = props.id.split('~');
  const query = useQuery({
    queryKey: ['letter', uid, props.id],
    queryFn: reading('/v1/subscriptions/{id}/dead-letters/{messageId}', {
      params: { id, messageId },
      query: readPlace(place),
    }),
    gcTime: 0,
  });
  const letter = query.data;
  return (
    <SidePanel
      title={titleOf(letter?.type, letter?.eventId, letter)}
      subtitle={letter && <Subtitle id={letter.eventId} position={{ topic, ...letter }} />}
      badges={letter && <Chip tone="bad">Dead</Chip>}
      actions={letter && <LetterActions letter={letter} />}
      onClose={props.onClose}
    >
      {hasStatus(query.error, 404) ? (
        <Empty title={`There is no such dead ${one}.`}>It may have been retried or deleted.</Empty>
      ) : (
        <Loaded query={query} what={`the ${one}`}>
          {(found) => <Contents letter={found} />}
        </Loaded>
      )}
    </SidePanel>
  );
}
