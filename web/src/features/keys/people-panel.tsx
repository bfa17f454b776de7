import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import {
  Button,
  ConfirmRequest,
  Empty,
  Loaded,
  Pager,
  Panel,
  Table,
  Time,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { peopleQuery } from './queries';
import { Limit } from './rights';

type Person = Schemas['PersonView'];

const columns = (end: (person: Person) => void): Column<Person>[] => [
  {
    header: 'Person',
    cell: ({ id, name }) => (
      <Link to="/audit" search={{ keyId: id }}>
        {name}
      </Link>
    ),
  },
  { header: 'Role', cell: ({ role }) => role },
  { header: 'Topics', wide: true, cell: ({ topics }) => <Limit names={topics} /> },
  { header: 'Signed in', cell: ({ signedInAt }) => <Time value={signedInAt} relative /> },
  { header: 'Last active', cell: ({ lastUsedAt }) => <Time value={lastUsedAt} relative /> },
  {
    header: 'Actions',
    hideHeader: true,
    cell: (person) => (
      <Button small aria-label={`Sign out ${person.name}`} onClick={() => end(person)}>
        Sign out
      </Button>
    ),
  },
];

/** Lists the people who are signed in through the identity provider. It needs the scope `admin`. */
export function PeoplePanel() {
  const [cursor] = useParam('people');
  const people = useQuery(peopleQuery(cursor));
  const [ending, setEnding] = useState<Person>();
  return (
    <Panel title="People" description="Who has signed in during the last two hours.">
      <Loaded query={people} what="the people">
        {({ data }) => (
          <Table
            label="People who are signed in"
            columns={columns(setEnding)}
            rows={data.toSorted((one, other) => one.name.localeCompare(other.name))}
            rowKey={({ id }) => id}
            empty={<Empty title="Nobody is signed in." />}
          />
        )}
      </Loaded>
      <Pager nextCursor={people.data?.nextCursor} param="people" />
      {ending && (
        <ConfirmRequest
          title={`Sign out ${ending.name}?`}
          action="End the sessions"
          danger
          send={() => api('DELETE', '/v1/people/{id}', { params: { id: ending.id } })}
          changes="people"
          onClose={() => setEnding(undefined)}
        >
          <p>
            Their sessions, streams and tokens end now. Keys that they have created stay. To keep
            them out, first remove their access at your identity provider.
          </p>
        </ConfirmRequest>
      )}
    </Panel>
  );
}
