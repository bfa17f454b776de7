import type { ConsoleStory } from '../support/index.js';
import { frameStory } from './frame.js';
import { keysStory } from './keys.js';
import { sessionStory } from './session.js';

/** All stories of the console. */
export const stories: readonly ConsoleStory[] = [
  frameStory,
  sessionStory,
  keysStory,
];
