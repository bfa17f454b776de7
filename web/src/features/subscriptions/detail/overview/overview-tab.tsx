import { useSession } from '../../../session/session';
import { ActivityPlots } from '../../../start/activity-plots';
import { useSubscription } from '../use-subscription';
import { FailuresPanel } from './failures-panel';
import { Figures } from './figures';
import { HealthPanel } from './health-panel';
import { LastAttempts } from './last-attempts';
import { LimitsPanel, OneOwnerPanel } from './limits-panel';
import { PartitionsPanel } from './partitions-panel';
import { SecretPanel } from './secret-panel';
import { SettingsPanel } from './settings-panel';

/** How the subscription is doing, and how it is set up. */
export function OverviewTab() {
  const { id, kind } = useSubscription();
  const { can } = useSession();
  return (
    <>
      <Figures />
      {(kind === 'queue' || kind === 'webhook') && <FailuresPanel />}
      <div className="with-aside">
        <div className="stack">
          <HealthPanel />
          <LimitsPanel />
          {kind !== 'stream' && <LastAttempts />}
          <ActivityPlots subscription={id} />
          <PartitionsPanel />
        </div>
        <div className="stack">
          <SettingsPanel />
          {kind === 'webhook' && can('manage') && <SecretPanel />}
          <OneOwnerPanel />
        </div>
      </div>
    </>
  );
}
