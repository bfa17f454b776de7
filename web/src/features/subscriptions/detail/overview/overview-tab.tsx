import { ActivityPlots } from '../../../start/activity-plots';
import { useSubscription } from '../use-subscription';
import { HealthPanel } from './health-panel';
import { PartitionsPanel } from './partitions-panel';
import { SecretPanel } from './secret-panel';
import { SettingsPanel } from './settings-panel';

/** How the subscription is doing, and how it is set up. */
export function OverviewTab() {
  const { id, kind } = useSubscription();
  return (
    <>
      <HealthPanel />
      <ActivityPlots subscription={id} />
      <PartitionsPanel />
      <SettingsPanel />
      {kind === 'webhook' && <SecretPanel />}
    </>
  );
}
