import { Link } from '@tanstack/react-router';
import { Empty, Failure, PageHeader } from '../components';

/** The page for an address that no route has. */
export function UnknownPage() {
  return (
    <>
      <PageHeader title="Page not found" />
      <Empty title="The console has no page at this address.">
        Check the link, or go to the <Link to="/">overview</Link>.
      </Empty>
    </>
  );
}

/** Replaces a page that could not load or render. */
export function BrokenPage({ error }: { error: unknown }) {
  return (
    <div className="broken-page stack">
      <PageHeader title="This page did not load" />
      <Failure error={error} onRetry={() => location.reload()} />
    </div>
  );
}
