/** `npm run demo`: sends real events all four ways, shows `withMillrace`, and leaves a busy console open. */
import { withMillrace } from '../demo-millrace.mjs';
import { untilCtrlC } from '../demo-support.mjs';
import { deliverFourWays } from './four-ways.mjs';
import { portalLink, withScene } from './scene.mjs';
import { REFUNDED_ORDER } from './services.mjs';

async function invite(millrace) {
  console.log(`
Open the console: ${await millrace.consoleLink()}
   Map        has every service. In half a minute, one without the line is stuck on a bad record.
   Timelines  has the story of a refund: look for ${REFUNDED_ORDER}.
   Queues     and Webhooks have retries and dead letters.
A customer's portal: ${await portalLink(millrace)}
Each link works once. The key is ${millrace.key}
The files are in ${millrace.filesDir}
Events keep flowing. Ctrl-C ends the demo and deletes its data.`);
}

await untilCtrlC((interrupted) =>
  withMillrace((millrace) => {
    const fillConsole = () => withScene(millrace, () => invite(millrace).then(() => interrupted));
    return Promise.race([deliverFourWays(millrace, fillConsole), interrupted]);
  }),
);
