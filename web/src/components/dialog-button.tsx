import { useState, type ComponentProps, type ReactNode } from 'react';
import { Button } from './button';

/** The properties of a dialog that its opener closes. */
export interface Closable {
  onClose: () => void;
}

/** A button that opens a dialog. The dialog starts afresh each time. */
export function DialogButton({
  dialog,
  ...button
}: ComponentProps<typeof Button> & { dialog: (close: () => void) => ReactNode }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <Button aria-haspopup="dialog" onClick={() => setOpen(true)} {...button} />
      {open && dialog(() => setOpen(false))}
    </>
  );
}

/** The main action of a list: it opens the dialog for a new entry. */
export function CreateButton(props: ComponentProps<typeof DialogButton>) {
  return <DialogButton variant="primary" icon="plus" {...props} />;
}
