import type { ReactNode } from 'react';
import { MillraceError } from '../api/client';
import { explain } from '../api/explain';
import type { Tone } from './badge';
import { Button } from './button';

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

/** Says why there is nothing to show, and what to do. */
export function Empty(props: { title: string; action?: ReactNode; children?: ReactNode }) {
  return (
    <div className="empty">
      <strong>{props.title}</strong>
      {props.children && <div className="muted">{props.children}</div>}
      {props.action}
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
  const retry = onRetry && <Button onClick={() => onRetry()}>Try again</Button>;
  return (
    <Notice tone="bad" title={title} action={retry}>
      {explain(error)}{' '}
      {error instanceof MillraceError && <code className="muted">{error.code}</code>}
    </Notice>
  );
}

interface LoadedProps<Data> {
  query: { data: Data | undefined; error: unknown; refetch: () => unknown };
  /** Completes "Could not load …": "the topics". */
  what: string;
  children: (data: Data) => ReactNode;
}

/** Shows a query's data, or that it is loading or has failed. A failed refresh keeps the data. */
export function Loaded<Data>({ query, what, children }: LoadedProps<Data>) {
  const { data, error, refetch } = query;
  if (data === undefined && !error) return <Loading what={what} />;
  const title = `Could not ${data === undefined ? 'load' : 'refresh'} ${what}.`;
  return (
    <>
      {data !== undefined && children(data)}
      {Boolean(error) && (
        <div className="load-failure">
          <Failure error={error} title={title} onRetry={refetch} />
        </div>
      )}
    </>
  );
}
