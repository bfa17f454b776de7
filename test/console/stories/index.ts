import type { ConsoleStory } from '../support/index.js';
import { frameStory } from './frame.js';

/** All stories of the console. */
export const stories: readonly ConsoleStory[] = [
  frameStory,
];
