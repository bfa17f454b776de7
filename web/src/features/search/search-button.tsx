import { useEffect, useState } from 'react';
import { Button } from '../../components';
import { SearchDialog } from './search-dialog';

const SHORTCUT = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘ K' : 'Ctrl K';

/** Opens the search. So does Ctrl-K or ⌘-K. */
export function SearchButton() {
  const [open, setOpen] = useState(false);
  useEffect(() => {
    function toggle(event: KeyboardEvent) {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      setOpen((wasOpen) => !wasOpen);
    }
    // Menus and lists keep their keys from bubbling.
    addEventListener('keydown', toggle, { capture: true });
    return () => removeEventListener('keydown', toggle, { capture: true });
  }, []);
  return (
    <>
      <Button
        className="search-button"
        icon="search"
        aria-haspopup="dialog"
        aria-keyshortcuts="Control+K Meta+K"
        onClick={() => setOpen(true)}
      >
        <span>Search…</span>
        <kbd>{SHORTCUT}</kbd>
      </Button>
      {open && <SearchDialog onClose={() => setOpen(false)} />}
    </>
  );
}
