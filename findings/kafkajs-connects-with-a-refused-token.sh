#!/usr/bin/env bash
# Apache Kafka refuses a token of OAUTHBEARER as RFC 7628 says: without an error code, with the
# challenge {"status":"invalid_token"}. It serves no request afterwards. Expected: connect() of
# kafkajs 2.2.4 (npm) rejects with that reason. Seen: it resolves, and logs "authentication
# successful". The user learns only of a closed connection, later. The server here answers as Kafka.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . kafkajs@2.2.4
cat > run.cjs <<'JS'
const { createServer } = require('node:net');
const { Kafka, logLevel } = require('kafkajs');
const [METADATA, HANDSHAKE, VERSIONS, AUTHENTICATE] = [3, 17, 18, 36];
const shorts = (...values) => Buffer.from(values.flatMap((value) => [value >> 8, value & 255]));
const text = (value) => Buffer.concat([shorts(value.length), Buffer.from(value)]);
const responses = {
  [VERSIONS]: shorts(0, 0, 3, METADATA, 0, 0, HANDSHAKE, 1, 1, AUTHENTICATE, 0, 0, 0, 0),
  [HANDSHAKE]: Buffer.concat([shorts(0, 0, 1), text('OAUTHBEARER')]),
  [AUTHENTICATE]: Buffer.concat([shorts(0, 0xffff, 0), text('{"status":"invalid_token"}')]),
};
const server = createServer((socket) =>
  socket.on('data', (request) => {
    const body = Buffer.concat([request.subarray(8, 12), responses[request.readInt16BE(4)]]);
    socket.write(Buffer.concat([shorts(0, body.length), body]));
  }),
).listen(0, '127.0.0.1', async () => {
  const lines = [];
  const admin = new Kafka({
    brokers: [`127.0.0.1:${server.address().port}`],
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: 'expired' }) },
    retry: { retries: 0 },
    logLevel: logLevel.DEBUG,
    logCreator: () => ({ log }) => lines.push(log.message),
  }).admin();
  const outcome = await admin.connect().then(() => 'resolves', () => 'rejects');
  console.log(`${outcome}; ${lines.findLast((line) => line.includes('OAUTHBEARER'))}`);
  process.exit(0);
});
JS
seen=$(NODE_NO_WARNINGS=1 node run.cjs)
echo "connect() of kafkajs 2.2.4 with a refused token: $seen"
[ "$seen" = 'resolves; SASL OAUTHBEARER authentication successful' ] || { echo 'This has changed.'; exit 1; }
