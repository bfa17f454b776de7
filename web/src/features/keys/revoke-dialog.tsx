import { useMutation } from '@tanstack/react-query';
import { api } from '../../api/client';
import { Confirm, confirming, Notice } from '../../components';
import { useSession } from '../session/session';
import { refreshKeys } from './queries';

interface Props {
  id: string;
  onClose: () => void;
  /** Default: `onClose`. */
  onRevoked?: () => void;
}

/** Revokes a key after a confirmation. */
export function RevokeDialog({ id, onClose, onRevoked = onClose }: Props) {
  const { keyId } = useSession();
  const revoke = useMutation({
    mutationFn: () => api('DELETE', '/v1/keys/{id}', { params: { id } }),
    onSettled: refreshKeys,
  });
  return (
    <Confirm
      title={`Revoke ${id}?`}
      action="Revoke the key"
      danger
      {...confirming(revoke, undefined, { onSuccess: onRevoked })}
      onClose={onClose}
    >
      <p>
        The key stops working, and its streams, read tokens and sessions end. You cannot undo this.
      </p>
      {id === keyId && <Notice tone="warn">You are signed in with this key.</Notice>}
    </Confirm>
  );
}
