/** `npm run demo -- tenants`: a Millrace with 200 customers and flowing events, until Ctrl-C. */
import { once } from 'node:events';
import { reportFailure } from '../demo-support.mjs';
import { portalLink } from './scene.mjs';
import { withScene } from './stage.mjs';

let isEnding = false;
const interrupted = Promise.race(['SIGINT', 'SIGTERM'].map((name) => once(process, name))).then(
  () => (isEnding = true),
);

try {
  await withScene(async (millrace) => {
    console.log(`The console: ${millrace.url}/console\nIts key: ${millrace.key}`);
    console.log(`A customer's portal (the link works once): ${await portalLink(millrace)}`);
    console.log('Events flow until you press Ctrl-C.');
    await interrupted;
  });
} catch (error) {
  // Ctrl-C also reaches Millrace, so a request may find it gone.
  if (!isEnding) reportFailure(error);
}
