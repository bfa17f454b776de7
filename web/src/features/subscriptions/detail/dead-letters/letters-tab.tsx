import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import {
  Checkbox,
  Chip,
  DialogButton,
  Empty,
  Panel,
  Time,
  type Column,
} from '../../../../components';
import { EventName, PanelLink, usePanel } from '../../../events/event-name';
import { FaultCell } from '../fault';
import { List, useList } from '../lists/list';
import { DeleteLettersDialog } from './delete-letters-dialog';
import { LetterPanel } from './letter-panel';
import { RetryDialog } from './retry-dialog';

type Letter = Schemas['DeadLetterSummaryView'];

/** An event keeps its id when it is dead-lettered again, but must not stay selected. */
const keyOf = ({ id, partition, offset, deadAt }: Letter) => [id, partition, offset, deadAt].join();

const facts: Column<Letter>[] = [
  {
    header: 'Event',
    wide: true,
    cell: ({ id, type, eventId }) => (
      <PanelLink param="letter" value={id}>
        <EventName type={type} id={eventId} />
      </PanelLink>
    ),
  },
  { header: 'Last error', wide: true, cell: ({ error }) => <FaultCell fault={error} /> },
  { header: 'Attempts', numeric: true, secondary: true, cell: ({ attempts }) => attempts },
];

/** The subscription's dead letters, to retry or delete. */
export function LettersTab() {
  const [opened, closePanel] = usePanel('letter');
  const list = useList(
    ['dead-letters'],
    (request) => api('GET', '/v1/subscriptions/{id}/dead-letters', request),
    keyOf,
  );
  const [ticked, setTicked] = useState<string[]>([]);
  const present = list.rows.filter((letter) => !list.isGone(letter));
  const ids = present.filter((letter) => ticked.includes(keyOf(letter))).map((letter) => letter.id);
  const tick = (key: string, on: boolean) =>
    setTicked(on ? [...ticked, key] : ticked.filter((each) => each !== key));
  const columns: Column<Letter>[] = [
    {
      header: 'Selection',
      hideHeader: true,
      cell: (letter) => (
        <input
          type="checkbox"
          className="letter-box"
          aria-label={`Select dead letter ${letter.id}`}
          disabled={list.isGone(letter)}
          checked={ids.includes(letter.id)}
          onChange={({ target }) => tick(keyOf(letter), target.checked)}
        />
      ),
    },
    ...facts,
    {
      header: 'Dead since',
      numeric: true,
      cell: (letter) => (list.isGone(letter) ? <Chip>Gone</Chip> : <Time value={letter.deadAt} />),
    },
  ];
  const actions = list.rows.length > 0 && (
    <>
      <DialogButton small dialog={(close) => <RetryDialog byFilter onClose={close} />}>
        Retry by filter
      </DialogButton>
      <DialogButton small dialog={(close) => <RetryDialog onClose={close} />}>
        Retry all
      </DialogButton>
      <DialogButton small dialog={(close) => <DeleteLettersDialog all onClose={close} />}>
        Delete all
      </DialogButton>
    </>
  );
  return (
    <Panel
      title="Dead letters"
      description="Events that Millrace has given up, oldest first."
      actions={actions}
    >
      {list.rows.length > 0 && (
        <div className="spread small">
          <Checkbox
            label="Select this page"
            checked={ids.length > 0 && ids.length === present.length}
            onChange={(on) => setTicked(on ? present.map(keyOf) : [])}
          />
          <div className="row">
            <DialogButton
              small
              disabled={ids.length === 0}
              dialog={(close) => <RetryDialog ids={ids} onClose={close} />}
            >
              Retry selected
            </DialogButton>
            <DialogButton
              small
              disabled={ids.length === 0}
              dialog={(close) => <DeleteLettersDialog ids={ids} onClose={close} />}
            >
              Delete selected
            </DialogButton>
          </div>
        </div>
      )}
      <List
        list={list}
        label="Dead letters"
        columns={columns}
        empty={
          <Empty icon="check" title="There are no dead letters.">
            An event appears here when it has used up its attempts.
          </Empty>
        }
      />
      {opened && <LetterPanel key={opened} id={opened} onClose={closePanel} />}
    </Panel>
  );
}
