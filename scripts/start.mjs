/**
 * `npm start`: runs Millrace in this process. After a change, it runs the compiled files as they are,
 * and bundles them in the background for the next start. It builds the console there too.
 */
import { isUpToDate } from './build/targets.mjs';
import { checkNodeVersion } from './node-version.mjs';
import { buildInBackground, getReadyToRun, refuseArguments } from './ready-to-run.mjs';

refuseArguments();
checkNodeVersion();
// An older Node could not load it.
const { loadBundle, storeCodeInBackground } = await import('./bundle-code.mjs');
if (isUpToDate('bundle')) {
  const { start, hasCode } = loadBundle();
  await start();
  if (!hasCode) storeCodeInBackground();
} else {
  await getReadyToRun();
  const { started } = await import('../dist/main.js');
  await started;
  buildInBackground('bundle', storeCodeInBackground);
}
buildInBackground('console');
