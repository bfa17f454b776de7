import { useState } from 'react';
import { Button } from './button';
import { Icon } from './icon';

/** Copies a text. `label` names the button: "Copy the secret". */
export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }) {
  const [outcome, setOutcome] = useState('');
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      setOutcome('Copied');
    } catch {
      setOutcome('The browser refused. Select the text to copy it.');
    }
  }
  return (
    <span className="copy">
      <Button
        variant="quiet"
        aria-label={label}
        title={label}
        onClick={copy}
        onBlur={() => setOutcome('')}
      >
        <Icon name="copy" />
      </Button>
      <span aria-live="polite">{outcome}</span>
    </span>
  );
}
