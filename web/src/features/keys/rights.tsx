import { Badge } from '../../components';
import { formatCount } from '../../lib/format';
import type { Session } from '../session/session';

const MAX_INLINE = 3;

/** The scopes of a key. */
export function Scopes({ scopes }: Pick<Session, 'scopes'>) {
  return (
    <span className="row">
      {scopes.map((scope) => (
        <Badge key={scope} tone={scope === 'admin' ? 'warn' : 'neutral'}>
          {scope}
        </Badge>
      ))}
    </span>
  );
}

/** A limit of a key; null: it has none. */
export function Limit({ names }: { names: string | readonly string[] | null }) {
  if (names === null) return <span className="muted">All</span>;
  if (typeof names === 'string') return names;
  if (names.length <= MAX_INLINE) return names.join(', ') || 'None';
  return (
    <details>
      <summary>{formatCount(names.length)} names</summary>
      {names.join(', ')}
    </details>
  );
}
