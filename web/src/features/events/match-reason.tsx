import { plural } from '../../lib/format';
import type { EventDelivery } from './queries';

type Clause = NonNullable<EventDelivery['match']['filter']>['clauses'][number];

const VERBS: Record<Clause['test'], string> = {
  exact: 'be',
  prefix: 'start with',
  suffix: 'end with',
  exists: 'exist',
  gt: 'be a number above',
  gte: 'be a number of at least',
  lt: 'be a number below',
  lte: 'be a number of at most',
  arrayContains: 'be an array with',
  elemMatch: 'be an array with an element that matches',
};

const UNREAD = {
  'not-decoded':
    'It is encoded with a schema. Let the topic decode its records with a schema registry.',
  raw: 'This subscription gets the raw bytes.',
  undecodable: 'Millrace could not decode it.',
  'not-json': 'It is not JSON.',
};

function ClauseItem({ clause: { field, test, negated, expected, found } }: { clause: Clause }) {
  const isNegative = negated !== (test === 'exists' && expected === 'false');
  return (
    <li>
      <code>{field}</code> must {isNegative && 'not '}
      {VERBS[test]}
      {expected.startsWith('[') && ' one of'}
      {test !== 'exists' && (
        <>
          {' '}
          <code>{expected}</code>
        </>
      )}
      {found !== undefined && <>; it is {found === null ? 'missing' : <code>{found}</code>}</>}
    </li>
  );
}

/** Why a subscription wants the event, or does not. */
export function MatchReason({ row: { match, subscription } }: { row: EventDelivery }) {
  const { result, filter, startOffset } = match;
  if (result === 'unknown') return null;
  const name = filter?.isCurrent
    ? 'Its filter'
    : `Its filter at the time (revision ${filter?.revision})`;
  const reasons = {
    matched: filter ? `${name} accepts the event:` : 'No filter applies.',
    filtered: `${name} rejects the event:`,
    'before-start': `It started after the event, at offset ${startOffset}.`,
    'other-tenant': `It gets only events of the tenant ${subscription.tenant}.`,
  };
  return (
    <div className="match-reason muted small">
      {reasons[result]}
      {filter && result !== 'before-start' && (
        <ul>
          {filter.clauses.map((clause, index) => (
            <ClauseItem key={index} clause={clause} />
          ))}
          {filter.moreClauses > 0 && <li>and {plural(filter.moreClauses, 'more condition')}</li>}
        </ul>
      )}
      {filter?.unreadPayload && (
        <p>The filter could not read the payload. {UNREAD[filter.unreadPayload]}</p>
      )}
    </div>
  );
}
