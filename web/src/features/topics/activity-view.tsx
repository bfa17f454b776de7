import { ActivityPlots } from '../start/activity-plots';
import { useTopicName } from './queries';

/** The topic's rates, latency and backlog over time. */
export function ActivityView() {
  return <ActivityPlots topic={useTopicName()} />;
}
