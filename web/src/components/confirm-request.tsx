import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Confirm, confirming, type ConfirmProps } from './dialog';
import { DialogButton } from './dialog-button';

interface Props extends Omit<ConfirmProps, 'onConfirm' | 'busy' | 'error'> {
  send: () => Promise<unknown>;
  /** The first part of the keys of the queries that the request makes outdated. */
  changes: string;
}

/** A `Confirm` that sends one request, and closes when it has succeeded. */
export function ConfirmRequest({ send, changes, onClose, ...confirm }: Props) {
  const queryClient = useQueryClient();
  // The cache must not keep a secret after the dialog has closed.
  const request = useMutation({ mutationFn: send, gcTime: 0 });
  // Not earlier: the row that has opened the dialog may go, and take the failure with it.
  function close() {
    onClose();
    void queryClient.invalidateQueries({ queryKey: [changes] });
  }
  return (
    <Confirm
      {...confirming(request, undefined, { onSuccess: close })}
      onClose={close}
      {...confirm}
    />
  );
}

/** A small button that opens a `ConfirmRequest`. */
export function ConfirmButton({ label, ...request }: Omit<Props, 'onClose'> & { label: string }) {
  return (
    <DialogButton small dialog={(close) => <ConfirmRequest {...request} onClose={close} />}>
      {label}
    </DialogButton>
  );
}
