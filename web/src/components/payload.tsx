import { useDeferredValue, useMemo, useState, type CSSProperties, type ReactNode } from 'react';
import { formatCount, plural } from '../lib/format';
import { compactJson } from '../lib/json';
import { foldedAtFirst, jsonLines, searchLines, unfoldedLines } from '../lib/json-lines';
import type { JsonLine } from '../lib/json-lines';
import { Button } from './button';
import { CopyButton } from './copy-button';
import { SearchInput } from './fields';
import { Icon } from './icon';
import { Notice } from './states';

const FIRST_CHARACTERS = 30_000;
const FIRST_LINES = 500;
/** A value with more lines is folded, and gets a search. */
const OPEN_LINES = 24;

function Scrolled({ children }: { children: ReactNode }) {
  // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it
  return <pre tabIndex={0}>{children}</pre>;
}

function More(props: { shown: number; of: number; unit: string; onMore: () => void }) {
  if (props.of <= props.shown) return null;
  return (
    <figcaption className="spread muted small">
      The first {formatCount(props.shown)} of {formatCount(props.of)} {props.unit}.
      <Button onClick={props.onMore}>Show more</Button>
    </figcaption>
  );
}

/** Marks the first occurrence of `search`. */
export function marked(text: string, search: string): ReactNode {
  const start = search ? text.toLowerCase().indexOf(search.toLowerCase()) : -1;
  if (start < 0) return text;
  const end = start + search.length;
  return (
    <>
      {text.slice(0, start)}
      <mark>{text.slice(start, end)}</mark>
      {text.slice(end)}
    </>
  );
}

function Line(props: { line: JsonLine; search: string; folded: boolean; onFold?: () => void }) {
  const { line, search, folded, onFold } = props;
  const isArray = line.tokens.at(-1)?.text === '[';
  const tokens = line.tokens.map(({ text, kind }, index) => (
    <span key={index} className={kind && `json-${kind}`}>
      {marked(text, search)}
    </span>
  ));
  const style = { '--depth': line.depth } as CSSProperties;
  if (!onFold)
    return (
      <span className="json-line" style={style}>
        {tokens}
      </span>
    );
  return (
    <button
      type="button"
      className="json-line"
      style={style}
      aria-expanded={!folded}
      onClick={onFold}
    >
      <Icon name={folded ? 'right' : 'down'} />
      {tokens}
      {folded && (
        <>
          <span className="json-folded">{plural(line.members, isArray ? 'item' : 'field')}</span>
          {isArray ? ']' : '}'}
        </>
      )}
    </button>
  );
}

function Json({ text, label }: { text: string; label: string }) {
  const lines = useMemo(() => jsonLines(text), [text]);
  const [folded, setFolded] = useState(() => foldedAtFirst(lines, OPEN_LINES));
  const [limit, setLimit] = useState(FIRST_LINES);
  const [typed, setTyped] = useState('');
  const search = useDeferredValue(typed.trim());
  const found = useMemo(() => (search ? searchLines(lines, search) : undefined), [lines, search]);
  const shown = found?.lines ?? unfoldedLines(lines, folded);
  function toggle({ index }: JsonLine) {
    const next = new Set(folded);
    if (!next.delete(index)) next.add(index);
    setFolded(next);
  }
  const copy = <CopyButton text={text} />;
  return (
    <figure className="payload json" aria-label={label}>
      {lines.length > OPEN_LINES ? (
        <div className="payload-bar small">
          <SearchInput label="Find a field or value" value={typed} onChange={setTyped} />
          <output className="muted nowrap">
            {found && plural(found.matches, 'match', 'matches')}
          </output>
          {!found && (
            <Button
              variant="quiet"
              onClick={() => setFolded(folded.size > 0 ? new Set() : foldedAtFirst(lines, 0))}
            >
              {folded.size > 0 ? 'Expand all' : 'Collapse all'}
            </Button>
          )}
          {copy}
        </div>
      ) : (
        copy
      )}
      <Scrolled>
        {shown.slice(0, limit).map((line) => (
          <Line
            key={line.index}
            line={line}
            search={search}
            folded={folded.has(line.index)}
            onFold={!found && line.parent && line.members > 0 ? () => toggle(line) : undefined}
          />
        ))}
      </Scrolled>
      <More shown={limit} of={shown.length} unit="lines" onMore={() => setLimit(limit * 2)} />
    </figure>
  );
}

/** Foreign text, as text. A huge one appears in steps. With `json`, it is indented and folded. */
export function TextView({ text, label, json }: { text: string; label: string; json?: boolean }) {
  const [limit, setLimit] = useState(FIRST_CHARACTERS);
  // The folds of one text mean nothing in the next.
  if (json) return <Json key={text} text={text} label={label} />;
  return (
    <figure className="payload" aria-label={label}>
      <CopyButton text={text} />
      <Scrolled>{text.slice(0, limit)}</Scrolled>
      <More shown={limit} of={text.length} unit="characters" onMore={() => setLimit(limit * 2)} />
    </figure>
  );
}

/** A value as indented JSON. A long one is folded, and can be searched. */
export function JsonView({ value, label }: { value: unknown; label: string }) {
  const text = useMemo(() => compactJson(value), [value]);
  if (text === undefined) return <Notice>This value is nested too deeply to show.</Notice>;
  return <TextView text={text} label={label} json />;
}
