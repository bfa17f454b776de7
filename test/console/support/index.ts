export { tellInBrowser, type ConsoleStory, type ConsoleWorld } from './console-world.js';
export { expectHostileAsText, githubEvents, HOSTILE, publishAll } from './events.js';
export { expectGoodLooks, expectText } from './looks.js';
