/** `npm run demo`: selects the demo by its first argument. */
import { reportFailure } from '../examples/demo-support.mjs';
import { buildPackages } from './ready-to-run.mjs';

const [first] = process.argv.slice(2);

// For a failure before a demo has started anything, or outside its own handling.
process.on('uncaughtException', (error) => {
  reportFailure(error);
  process.exit();
});

if (first === 'shop') {
  await import('../examples/shop/demo/main.js');
} else if (first === undefined) {
  // The demo imports the client, which a new clone has not built yet.
  await buildPackages();
  await import('../examples/demo/main.mjs');
} else {
  console.error('Usage: npm run demo, or npm run demo -- shop [--stay]');
  process.exitCode = 2;
}
