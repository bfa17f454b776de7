import { use, type ReactNode } from 'react';
import type { Tone } from './badge';
import { Button } from './button';
import { CodeBlock, type Code } from './code-block';
import { Icon, type IconName } from './icon';
import { Wording } from './wording';

/** A message in a coloured box. Screen readers announce it. */
export function Notice(props: {
  tone?: Tone;
  title?: string;
  action?: ReactNode;
  children?: ReactNode;
}) {
  const { tone = 'info', title, action, children } = props;
  return (
    <div className={`notice spread tone-${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <div>
        {title && <strong className="notice-title">{title}</strong>}
        {children}
      </div>
      {action}
    </div>
  );
}

interface EmptyProps {
  title: string;
  icon?: IconName;
  action?: ReactNode;
  /** The code that fills the page. */
  code?: Code;
  children?: ReactNode;
}

/** Says why there is nothing to show, and what to do. */
export function Empty({ title, icon, action, code, children }: EmptyProps) {
  return (
    <div className="empty">
      {icon && <Icon name={icon} />}
      <strong>{title}</strong>
      {children && <div className="muted">{children}</div>}
      {action}
      {code && <CodeBlock label="Example" code={code} />}
    </div>
  );
}

/** Holds the place of data that is on its way. */
export function Loading({ what }: { what: string }) {
  return <output className="loading muted">Loading {what}…</output>;
}

/** An error in plain words, with its code. Renders nothing without an error. */
export function Failure(props: { error: unknown; title?: string; onRetry?: () => unknown }) {
  const { error, title, onRetry } = props;
  if (!error) return null;
  const { text, code } = use(Wording).explain(error);
  const retry = onRetry && <Button onClick={() => onRetry()}>Try again</Button>;
  return (
    <Notice tone="bad" title={title} action={retry}>
      {text} {code && <code className="muted">{code}</code>}
    </Notice>
  );
}

/** The properties of `Loaded`. */
export interface LoadedProps<Data> {
  query: { data: Data | undefined; error: unknown; refetch: () => unknown };
  /** Completes "Could not load …": "the topics". */
  what: string;
  /** Without it, only the loading and the failure show. */
  children?: (data: Data) => ReactNode;
}

/** Shows a query's data, or that it is loading or has failed. A failed refresh keeps the data. */
export function Loaded<Data>({ query, what, children }: LoadedProps<Data>) {
  const { data, error, refetch } = query;
  if (data === undefined && !error) return <Loading what={what} />;
  const title = `Could not ${data === undefined ? 'load' : 'refresh'} ${what}.`;
  return (
    <>
      {data !== undefined && children?.(data)}
      {Boolean(error) && (
        <div className="load-failure">
          <Failure error={error} title={title} onRetry={refetch} />
        </div>
      )}
    </>
  );
}
