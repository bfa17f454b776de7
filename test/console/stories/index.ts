import type { ConsoleStory } from '../support/index.js';
import { clusterStory } from './cluster.js';
import { eventsStory } from './events.js';
import { frameStory } from './frame.js';
import { keysStory } from './keys.js';
import { sessionStory } from './session.js';
import { startStory } from './start.js';
import { subscriptionActionsStory } from './subscription-actions.js';
import { subscriptionDeliveriesStory } from './subscription-deliveries.js';
import { subscriptionFormStory } from './subscription-form.js';
import { subscriptionListStory } from './subscription-list.js';
import { topicsStory } from './topics.js';

/** All stories of the console. */
export const stories: readonly ConsoleStory[] = [
  frameStory,
  startStory,
  eventsStory,
  clusterStory,
  subscriptionListStory,
  subscriptionFormStory,
  subscriptionActionsStory,
  subscriptionDeliveriesStory,
  topicsStory,
  sessionStory,
  keysStory,
];
