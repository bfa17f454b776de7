import { Badge, Chip, Time } from '../../components';
import type { Session } from '../session/abilities';
import type { Key } from './queries';

/** The scopes of a key. */
export function Scopes({ scopes }: Pick<Session, 'scopes'>) {
  return (
    <span className="badges">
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
  return <div className="whole-text">{names.join(', ') || 'None'}</div>;
}

/** The topics of a key. One that names only subscriptions can read no topic. */
export function Topics({ topics, publishTopics, subscriptions, scopes, tenant }: Key) {
  if (publishTopics?.length) {
    const only = `${publishTopics.join(', ')}, only to publish`;
    return <Limit names={[topics?.length ? `${topics.join(', ')}; ${only}` : only]} />;
  }
  const all = tenant === null ? 'All' : 'Open to tenants';
  if (topics !== null) return <Limit names={topics} />;
  if (subscriptions === null) return <span className="muted">{all}</span>;
  return scopes.includes('publish') && !publishTopics ? (
    <Limit names={[`${all}, only to publish`]} />
  ) : (
    'None'
  );
}

/** When a key expires, with a warning if that is soon or past, or if it is suspended. */
export function Expiry({ expiresAt, status }: Key) {
  return (
    <>
      {expiresAt === null ? <span className="muted">Never</span> : <Time value={expiresAt} />}{' '}
      {status !== 'active' && <Chip tone={status === 'expired' ? 'bad' : 'warn'}>{status}</Chip>}
    </>
  );
}
