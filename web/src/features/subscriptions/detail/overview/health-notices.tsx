import { Link } from '@tanstack/react-router';
import { Notice, Time } from '../../../../components';
import { formatTime } from '../../../../lib/format';
import { HEALTH, LosesAt, lossText } from '../../health';
import { useSubscription } from '../use-subscription';

const ADVICE: Record<string, string> = {
  requested: 'Resume it to continue.',
  gone: 'Fix the receiver or change the URL, then enable it.',
  failing: 'Fix the receiver or change the URL, then enable it.',
  'topic-deleted': 'It cannot get events again. Delete it, and create another subscription.',
};

/** The subscription's health, unless it is healthy, and its last loss. */
export function HealthNotices() {
  const { id, health } = useSubscription();
  const { state, reason, message, since, losesAt, lastGap } = health;
  const gaps = (
    <Link className="button" to="/subscriptions/$id/gaps" params={{ id }}>
      See the gaps
    </Link>
  );
  return (
    <>
      {state !== 'healthy' && (
        <Notice
          tone={HEALTH[state].tone}
          title={`It has been ${state} since ${formatTime(since)}.`}
        >
          {message} {ADVICE[reason ?? '']} {losesAt && <LosesAt time={losesAt} />}
        </Notice>
      )}
      {lastGap && (
        <Notice tone="warn" title="It has lost events." action={gaps}>
          {lossText(lastGap)}, <Time value={lastGap.at} relative />.
        </Notice>
      )}
    </>
  );
}
