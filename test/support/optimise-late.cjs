/**
 * A test's processes live for seconds, and V8's optimising compiler took a fifth of their processor
 * time. With this flag it compiles only code that runs very often. See docs/design/tests.md.
 */
const { setFlagsFromString } = require('node:v8');

/** Call it after the bundle is compiled: V8 rejects code that was cached under other flags. */
exports.optimiseLate = () => {
  // Newer versions have a cheap compiler in between, and not this flag.
  if (process.version.startsWith('v20.')) setFlagsFromString('--interrupt-budget=1000000');
};
