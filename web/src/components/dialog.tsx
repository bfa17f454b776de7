import { useEffect, useRef, useState, type ReactNode } from 'react';
import { Dialog as Content, Heading, Modal, ModalOverlay } from 'react-aria-components/Modal';
import { classes } from '../lib/classes';
import { Button } from './button';
import { TextField } from './fields';
import { Failure } from './states';

interface DialogProps {
  title: string;
  onClose: () => void;
  wide?: boolean;
  children: ReactNode;
}

const FIELDS = ':is(input, textarea, .select, .date-part[tabindex]):not(:disabled, .payload *)';

interface OverlayProps {
  className?: string;
  onClose: () => void;
  /** Whether a click beside it closes it. That must not happen to a half-filled form. */
  dismissable?: boolean;
  /** For content without a `Heading`. */
  label?: string;
  children: ReactNode;
}

/** Content above the page, open while it is rendered. It holds the focus, and Escape closes it. */
export function Overlay({ className, onClose, dismissable, label, children }: OverlayProps) {
  return (
    <ModalOverlay className="backdrop" isOpen isDismissable={dismissable} onOpenChange={onClose}>
      <Modal className={className}>
        <Content className="overlay-content" aria-label={label}>
          {children}
        </Content>
      </Modal>
    </ModalOverlay>
  );
}

function Body({ children }: { children: ReactNode }) {
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => body.current?.querySelector<HTMLElement>(FIELDS)?.focus(), []);
  return (
    <div ref={body} className="stack">
      {children}
    </div>
  );
}

const Close = ({ onClose }: { onClose: () => void }) => (
  <Button variant="quiet" icon="close" aria-label="Close" onClick={onClose} />
);

/** A modal dialog, open while it is rendered. Put its buttons in a `div.dialog-actions`. */
export function Dialog({ title, onClose, wide, children }: DialogProps) {
  return (
    <Overlay className={classes('dialog', wide && 'wide')} onClose={onClose}>
      <div className="overlay-header">
        <Heading slot="title">{title}</Heading>
        <Close onClose={onClose} />
      </div>
      <Body>{children}</Body>
    </Overlay>
  );
}

interface SidePanelProps extends Omit<DialogProps, 'wide'> {
  subtitle?: ReactNode;
  badges?: ReactNode;
  actions?: ReactNode;
}

/** The details of a row, beside its list. It is open while it is rendered. */
export function SidePanel({ title, subtitle, badges, actions, onClose, children }: SidePanelProps) {
  return (
    <Overlay className="side-panel" onClose={onClose} dismissable>
      <div className="overlay-header">
        <div>
          <div className="row">
            <Heading slot="title">{title}</Heading>
            {badges}
          </div>
          {subtitle && <div className="muted small">{subtitle}</div>}
        </div>
        {actions && <div className="row overlay-actions">{actions}</div>}
        <Close onClose={onClose} />
      </div>
      <div className="stack">{children}</div>
    </Overlay>
  );
}

/** The properties of `Confirm`. */
export interface ConfirmProps extends DialogProps {
  /** The button's text: "Retry 12 events". */
  action: string;
  onConfirm: () => void;
  danger?: boolean;
  /** A name that the user must type first, for an action that nothing can undo. */
  mustType?: string;
  disabled?: boolean;
  busy?: boolean;
  error?: unknown;
}

/** A dialog with a question or a short form, and one action. */
export function Confirm(props: ConfirmProps) {
  const { action, onConfirm, danger, mustType, disabled, busy, error, children, ...dialog } = props;
  const [typed, setTyped] = useState('');
  const [outdated, setOutdated] = useState<unknown>();
  return (
    <Dialog {...dialog}>
      <form
        className="stack"
        // An error is about the input that was sent. Before a danger, it is what the user confirms.
        onChange={() => danger || setOutdated(error)}
        onSubmit={(event) => {
          event.preventDefault();
          // React would pass it on to a form around the dialog's opener.
          event.stopPropagation();
          onConfirm();
        }}
      >
        {children}
        {mustType !== undefined && (
          <TextField label={`Type ${mustType} to confirm`} value={typed} onChange={setTyped} />
        )}
        <Failure error={error !== outdated && error} />
        <div className="dialog-actions">
          <Button onClick={dialog.onClose}>Cancel</Button>
          <Button
            type="submit"
            variant={danger ? 'danger' : 'primary'}
            disabled={disabled || typed.trim() !== (mustType ?? '')}
            busy={busy ?? false}
          >
            {action}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Spread this on a `Confirm` whose action is a mutation. It passes `args` to `mutate`. */
export function confirming<Args extends unknown[]>(
  mutation: { mutate: (...args: Args) => void; isPending: boolean; error: unknown },
  ...args: NoInfer<Args>
) {
  const { mutate, isPending, error } = mutation;
  return { onConfirm: () => mutate(...args), busy: isPending, error };
}
