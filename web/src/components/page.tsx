import { use, useEffect, useId, type ReactNode } from 'react';
import { Wording } from './wording';

interface PageHeaderProps {
  title: string;
  /** Links to the pages above this one. */
  crumbs?: ReactNode;
  badges?: ReactNode;
  description?: ReactNode;
  actions?: ReactNode;
}

/** The heading of a page. It also sets the window's title. */
export function PageHeader({ title, crumbs, badges, description, actions }: PageHeaderProps) {
  const { product } = use(Wording);
  useEffect(() => {
    document.title = product ? `${title} · ${product}` : title;
  }, [title, product]);
  return (
    <div className="page-header spread">
      <div>
        {crumbs && (
          <nav className="crumbs" aria-label="Breadcrumbs">
            {crumbs}
          </nav>
        )}
        <div className="row">
          <h1>{title}</h1>
          {badges}
        </div>
        {description && <div className="muted">{description}</div>}
      </div>
      {actions && <div className="row">{actions}</div>}
    </div>
  );
}

interface PanelProps {
  /** Unique on its page. It names the region. */
  title?: string;
  description?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

/** A part of a page. Its children are stacked. */
export function Panel({ title, description, actions, children }: PanelProps) {
  const id = useId();
  return (
    <section className="panel stack" aria-labelledby={title && id}>
      {title && (
        <div className="panel-header spread">
          <div>
            <h2 id={id}>{title}</h2>
            {description && <div className="muted small">{description}</div>}
          </div>
          {actions && <div className="row">{actions}</div>}
        </div>
      )}
      {children}
    </section>
  );
}

/** A part of a side panel, a dialog or a `Panel`: a heading without a box. */
export function Section(props: { title: string; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className="section">
      <div className="spread">
        <h3>{props.title}</h3>
        {props.actions && <div className="row small">{props.actions}</div>}
      </div>
      {props.children}
    </section>
  );
}

/** `Link`s to the views of a page. The index view needs `activeOptions` with `exact`. */
export function Tabs({ label, children }: { label: string; children: ReactNode }) {
  return (
    <nav className="tabs" aria-label={label}>
      {children}
    </nav>
  );
}
