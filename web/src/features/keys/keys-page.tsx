import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button, Facts, Notice, PageHeader, Panel, Time } from '../../components';
import { signInQuery, useSession } from '../session/session';
import { CreateKeyDialog } from './create-key-dialog';
import { EncryptionPanel } from './encryption-panel';
import { KeyList } from './key-list';
import { PeoplePanel } from './people-panel';
import { Limit, Scopes } from './rights';

/** The installation's keys, for an admin, and the rights of the session's own key. */
export function KeysPage() {
  const session = useSession();
  const isAdmin = session.can('admin');
  const signIn = useQuery(signInQuery);
  const [creating, setCreating] = useState(false);
  return (
    <>
      <PageHeader
        title="Keys"
        actions={
          isAdmin && (
            <Button variant="primary" icon="plus" onClick={() => setCreating(true)}>
              New key
            </Button>
          )
        }
      />
      {isAdmin ? (
        <KeyList />
      ) : (
        <Notice>Only a key with the scope admin can list, create and revoke keys.</Notice>
      )}
      {isAdmin && signIn.data?.url && <PeoplePanel />}
      <div className="columns">
        <Panel title={session.person ? 'Your role' : 'Your key'}>
          <Facts
            facts={{
              ...(session.person
                ? { Name: session.person, Role: session.role }
                : { Id: session.keyId }),
              Scopes: <Scopes scopes={session.scopes} />,
              Tenant: <Limit names={session.tenant} />,
              Topics: <Limit names={session.topics} />,
              Subscriptions: <Limit names={session.subscriptions} />,
              'Session ends': <Time value={session.expiresAt} />,
            }}
          />
        </Panel>
        {isAdmin && <EncryptionPanel />}
      </div>
      {creating && <CreateKeyDialog onClose={() => setCreating(false)} />}
    </>
  );
}
