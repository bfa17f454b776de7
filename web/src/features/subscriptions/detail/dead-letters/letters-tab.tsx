import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import {
  Badge,
  Checkbox,
  DialogButton,
  Empty,
  Panel,
  Time,
  type Column,
} from '../../../../components';
import { EventName } from '../event-name';
import { FaultCell } from '../fault';
import { List, useList } from '../lists/list';
import { useSubscription } from '../use-subscription';
import { DeleteLettersDialog } from './delete-letters-dialog';
import { RedriveDialog } from './redrive-dialog';

type Letter = Schemas['DeadLetterSummaryView'];

/** An event keeps its id when it is dead-lettered again, but must not stay selected. */
const keyOf = ({ id, deadAt }: Letter) => `${id} ${deadAt}`;

const facts: Column<Letter>[] = [
  { header: 'Event', cell: (letter) => <EventName event={letter} /> },
  { header: 'Last error', cell: ({ error }) => <FaultCell fault={error} /> },
  { header: 'Attempts', numeric: true, cell: ({ attempts }) => attempts },
  { header: 'Dead since', cell: ({ deadAt }) => <Time value={deadAt} /> },
];

/** The subscription's dead letters, to redrive or delete. */
export function LettersTab() {
  const { id } = useSubscription();
  const [deletions, setDeletions] = useState(0);
  const list = useList(
    ['dead-letters', deletions],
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
      header: 'Actions',
      hideHeader: true,
      cell: (letter) =>
        list.isGone(letter) ? (
          <Badge>gone</Badge>
        ) : (
          <Link
            className="button"
            to="/subscriptions/$id/dead-letters/$letter"
            params={{ id, letter: letter.id }}
          >
            Inspect
          </Link>
        ),
    },
  ];
  const actions = list.rows.length > 0 && (
    <>
      <DialogButton dialog={(close) => <RedriveDialog byFilter onClose={close} />}>
        Redrive by filter
      </DialogButton>
      <DialogButton variant="primary" dialog={(close) => <RedriveDialog onClose={close} />}>
        Redrive all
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
        <div className="row">
          <Checkbox
            label="Select this page"
            checked={ids.length > 0 && ids.length === present.length}
            onChange={(on) => setTicked(on ? present.map(keyOf) : [])}
          />
          <div className="row">
            <DialogButton
              disabled={ids.length === 0}
              dialog={(close) => <RedriveDialog ids={ids} onClose={close} />}
            >
              Redrive selected
            </DialogButton>
            <DialogButton
              disabled={ids.length === 0}
              dialog={(close) => (
                <DeleteLettersDialog
                  ids={ids}
                  onClose={close}
                  onDeleted={() => setDeletions(deletions + 1)}
                />
              )}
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
          <Empty title="There are no dead letters.">
            An event appears here when it has used up its attempts.
          </Empty>
        }
      />
    </Panel>
  );
}
