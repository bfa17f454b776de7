import { useId, useLayoutEffect, useRef, type ReactNode } from 'react';
import { Button } from './button';
import { Icon } from './icon';
import { Failure } from './states';

interface DialogProps {
  title: string;
  onClose: () => void;
  wide?: boolean;
  children: ReactNode;
}

/** A modal dialog, open while it is rendered. Put its buttons in a `div.dialog-actions`. */
export function Dialog({ title, onClose, wide, children }: DialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useLayoutEffect(() => {
    const dialog = ref.current!;
    dialog.showModal();
    // Closing before the element goes returns the focus to the opener.
    return () => dialog.close();
  }, []);
  return (
    <dialog
      ref={ref}
      className={wide ? 'dialog wide' : 'dialog'}
      aria-labelledby={titleId}
      onClose={() => ref.current?.open === false && onClose()}
    >
      <h2 id={titleId}>{title}</h2>
      <div className="stack">{children}</div>
      <Button variant="quiet" className="dialog-close" aria-label="Close" onClick={onClose}>
        <Icon name="close" />
      </Button>
    </dialog>
  );
}

/** The properties of `Confirm`. */
export interface ConfirmProps extends DialogProps {
  /** The button's text: "Redrive 12 events". */
  action: string;
  onConfirm: () => void;
  danger?: boolean;
  disabled?: boolean;
  busy?: boolean;
  error?: unknown;
}

/** A dialog with a question or a short form, and one action. */
export function Confirm(props: ConfirmProps) {
  const { action, onConfirm, danger, disabled, busy, error, children, ...dialog } = props;
  return (
    <Dialog {...dialog}>
      <form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          onConfirm();
        }}
      >
        {children}
        <Failure error={error} />
        <div className="dialog-actions">
          <Button onClick={dialog.onClose}>Cancel</Button>
          <Button
            type="submit"
            variant={danger ? 'danger' : 'primary'}
            disabled={disabled}
            busy={busy}
          >
            {action}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
