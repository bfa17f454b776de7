import { useMemo, useState, type ReactNode } from 'react';
import { formatCount } from '../lib/format';
import { compactJson } from '../lib/json';
import { jsonTokens } from '../lib/json-tokens';
import { Button } from './button';
import { CopyButton } from './copy-button';
import { Notice } from './states';

const STEP_CHARACTERS = 30_000;

const highlight = (json: string): ReactNode =>
  jsonTokens(json).map(({ text, kind }, index) =>
    kind ? (
      <span key={index} className={`json-${kind}`}>
        {text}
      </span>
    ) : (
      text
    ),
  );

/** Foreign text, as text. A huge one appears in steps. Set `json` to indent and colour it. */
export function TextView({ text, label, json }: { text: string; label: string; json?: boolean }) {
  const [limit, setLimit] = useState(STEP_CHARACTERS);
  const start = text.slice(0, limit);
  const shown = useMemo(() => (json ? highlight(start) : start), [json, start]);
  return (
    <figure className="payload" aria-label={label}>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it */}
      <pre tabIndex={0}>{shown}</pre>
      <CopyButton text={text} />
      {text.length > limit && (
        <figcaption className="spread muted small">
          The first {formatCount(limit)} of {formatCount(text.length)} characters.
          <Button onClick={() => setLimit(limit + STEP_CHARACTERS)}>Show more</Button>
        </figcaption>
      )}
    </figure>
  );
}

/** A value as indented JSON. */
export function JsonView({ value, label }: { value: unknown; label: string }) {
  const text = useMemo(() => compactJson(value), [value]);
  if (text === undefined)
    return <Notice>This value is nested too deeply to show. Read it through the REST API.</Notice>;
  return <TextView text={text} label={label} json />;
}
