import { CopyButton } from './copy-button';
import { TabPanels } from './tab-panels';

/** One text, or the same thing in several languages, by their names. */
export type Code = string | Readonly<Record<string, string>>;

/** Comments on lines of their own, and strings: what shell, JavaScript, Python and Go share. */
const COLOURED = /(^[ \t]*(?:#|\/\/).*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')/m;

function Listing({ text }: { text: string }) {
  return (
    <>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it */}
      <pre tabIndex={0}>
        {text.split(COLOURED).map((part, index) =>
          index % 2 === 0 ? (
            part
          ) : (
            <span key={index} className={/^["']/.test(part) ? 'json-string' : 'muted'}>
              {part}
            </span>
          ),
        )}
      </pre>
      <CopyButton text={text} label="Copy the code" />
    </>
  );
}

/** Code to copy. */
export function CodeBlock({ label, code }: { label: string; code: Code }) {
  return (
    <figure className="code-block" aria-label={label}>
      {typeof code === 'string' ? (
        <Listing text={code} />
      ) : (
        <TabPanels
          label="Language"
          tabs={Object.fromEntries(
            Object.entries(code).map(([name, text]) => [name, <Listing key={name} text={text} />]),
          )}
        />
      )}
    </figure>
  );
}
