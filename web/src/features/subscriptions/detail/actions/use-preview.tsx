import { useMutation } from '@tanstack/react-query';
import { Button } from '../../../../components';
import { isOutdated, useOperation } from './use-operation';

/**
 * An operation that starts with the confirmation of its dry run. Spread `confirm` on the `Confirm`,
 * show `button` in it, and call `reset` when the choice changes.
 * @param choice the body of the dry run; undefined while the form is incomplete
 */
export function usePreview<Preview extends { confirmation: string }>(
  post: (body: object) => Promise<unknown>,
  choice: object | undefined,
  onClose: () => void,
) {
  const operation = useOperation(
    (confirmation: string) => post({ confirmation }) as Promise<{ id: string }>,
    onClose,
  );
  const dryRun = useMutation({
    mutationFn: () => post({ ...choice, dryRun: true }) as Promise<Preview>,
    onMutate: operation.reset,
  });
  const preview = isOutdated(operation.error) ? undefined : dryRun.data;
  const onConfirm = () => preview && operation.start(preview.confirmation);
  const confirm = {
    busy: operation.busy,
    error: dryRun.error ?? operation.error,
    onConfirm,
    onClose,
  };
  const button = (
    <div className="row">
      <Button
        variant={preview ? undefined : 'primary'}
        disabled={!choice}
        busy={dryRun.isPending || operation.busy}
        onClick={() => dryRun.mutate()}
      >
        Preview
      </Button>
      <span className="muted small">A preview changes nothing.</span>
    </div>
  );
  return { preview, confirm, button, reset: dryRun.reset };
}
