import { useState } from 'react';
import { Button } from './button';

const COPIED = 'Copied';

/** Copies a text. `label` names the button: "Copy the secret". */
export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }) {
  const [outcome, setOutcome] = useState('');
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      setOutcome(COPIED);
    } catch {
      setOutcome('The browser blocked the clipboard. Select the text to copy it.');
    }
  }
  return (
    <span className="copy">
      <Button
        variant="quiet"
        icon={outcome === COPIED ? 'check' : 'copy'}
        aria-label={label}
        title={label}
        onClick={() => void copy()}
        onBlur={() => setOutcome('')}
      />
      <span aria-live="polite">{outcome}</span>
    </span>
  );
}

/** An id or an address on one line, with a button that copies it. */
export function Id({ value, label = 'Copy the id' }: { value: string; label?: string }) {
  return (
    <span className="id">
      <code className="truncate" title={value}>
        {value}
      </code>
      <CopyButton text={value} label={label} />
    </span>
  );
}
