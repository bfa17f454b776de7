/** Runs Millrace as `npm start` does, without its check of the sources: the tests have built it. */
import { loadBundle } from '../../scripts/bundle-code.mjs';

await loadBundle().start();
