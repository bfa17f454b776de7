/** The demo loads this into each service, so that none outlives even a `kill -9` of the demo. */
const end = () => process.kill(process.pid, 'SIGKILL');

process.once('disconnect', end);
if (!process.connected) end();
