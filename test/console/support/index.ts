export { useConsole, type ConsoleHarness } from './console-harness.js';
export { choose, chooseAction, fillTime } from './controls.js';
export { expectHostileAsText, githubEvents, HOSTILE, publishAll } from './events.js';
export { expectGoodLooks, expectText } from './looks.js';
