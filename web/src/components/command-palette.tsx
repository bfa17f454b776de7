import type { KeyboardEvent, ReactNode } from 'react';
import { Autocomplete } from 'react-aria-components/Autocomplete';
import { Header, ListBox, ListBoxItem, ListBoxSection } from 'react-aria-components/ListBox';
import { Input, TextField } from 'react-aria-components/TextField';
import { Overlay } from './dialog';
import { Icon, type IconName } from './icon';
import { marked } from './payload';

/** An entry of a `CommandPalette`. */
export interface Command {
  /** Unique in its group. */
  id: string;
  title: string;
  detail?: string;
  /** A second line. */
  excerpt?: string;
  icon: IconName;
  run: () => void;
}

interface Props {
  label: string;
  placeholder: string;
  text: string;
  onType: (text: string) => void;
  /** The entries that fit the text, by the title of their group. */
  groups: Readonly<Record<string, readonly Command[]>>;
  /** Says what the list lacks: "Searching…". */
  status?: ReactNode;
  onClose: () => void;
}

/** A dialog with a text and a list. The arrow keys move in the list while the focus stays in the text. */
export function CommandPalette({
  label,
  placeholder,
  text,
  onType,
  groups,
  status,
  onClose,
}: Props) {
  const sections = Object.entries(groups).filter(([, commands]) => commands.length > 0);
  /** The library focuses the first entry after typing, but not after pasting. */
  function runFirst(event: KeyboardEvent) {
    if (event.key !== 'Enter' || event.nativeEvent.isComposing) return;
    if (event.currentTarget.querySelector('.option[data-focused]')) return;
    event.stopPropagation();
    sections[0]?.[1][0]?.run();
  }
  return (
    <Overlay className="dialog palette" label={label} onClose={onClose} dismissable>
      <div onKeyDownCapture={runFirst}>
        <Autocomplete inputValue={text} onInputChange={onType}>
          {/* oxlint-disable-next-line jsx-a11y/no-autofocus -- one opens the dialog to type */}
          <TextField className="search-input" aria-label={label} autoFocus>
            <Icon name="search" />
            <Input placeholder={placeholder} spellCheck={false} />
          </TextField>
          <ListBox className="options" aria-label="Results" escapeKeyBehavior="none">
            {sections.map(([title, commands]) => (
              <ListBoxSection key={title} id={title}>
                <Header className="palette-title">{title}</Header>
                {commands.map((command) => (
                  <ListBoxItem
                    key={command.id}
                    id={`${title}/${encodeURIComponent(command.id)}`}
                    className="option"
                    textValue={command.title}
                    onAction={command.run}
                  >
                    <Icon name={command.icon} />
                    <div className="whole-text">
                      {command.title} <span className="muted">{command.detail}</span>
                      {command.excerpt && (
                        <div className="truncate muted">{marked(command.excerpt, text.trim())}</div>
                      )}
                    </div>
                  </ListBoxItem>
                ))}
              </ListBoxSection>
            ))}
          </ListBox>
        </Autocomplete>
      </div>
      <div className="palette-foot muted">
        <output>{status}</output>
        <span aria-hidden>
          <kbd>↑</kbd> <kbd>↓</kbd> to move, <kbd>Enter</kbd> to open
        </span>
      </div>
    </Overlay>
  );
}
