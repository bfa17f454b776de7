import { useQuery } from '@tanstack/react-query';
import { DialogButton, Facts, Loaded, SidePanel, Time, type Closable } from '../../components';
import { keyQuery } from './queries';
import { RevokeDialog } from './revoke-dialog';
import { Expiry, Limit, Scopes, Topics } from './rights';

/** All rights of one key. */
export function KeyPanel({ id, onClose }: Closable & { id: string }) {
  const query = useQuery(keyQuery(id));
  const revoke = query.data && (
    <DialogButton dialog={(close) => <RevokeDialog id={id} onClose={close} onRevoked={onClose} />}>
      Revoke
    </DialogButton>
  );
  return (
    <SidePanel title={id} subtitle="API key" actions={revoke} onClose={onClose}>
      <Loaded query={query} what="the key">
        {(key) => (
          <Facts
            facts={{
              Scopes: <Scopes scopes={key.scopes} />,
              Tenant: <Limit names={key.tenant} />,
              Topics: <Topics {...key} />,
              Subscriptions: <Limit names={key.subscriptions} />,
              'SQS credentials': key.sqs ? 'Yes' : 'No',
              Created: <Time value={key.createdAt} />,
              'Created by': key.createdBy ?? 'Not known',
              Expires: <Expiry {...key} />,
              'Last used': <Time value={key.lastUsedAt} />,
            }}
          />
        )}
      </Loaded>
    </SidePanel>
  );
}
