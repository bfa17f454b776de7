#!/usr/bin/env bash
# kafkajs 2.2.4 (npm) writes into the `sasl` object that it is given. At the first login it adds an
# `authenticationProvider`, which is bound to that object. Expected: a second client with
# `{ ...sasl, username: 'second' }` logs in as `second`. Seen: it logs in as `first`, if the copy
# was made after the first client had connected. The server here accepts every PLAIN login.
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
const responses = {
  [VERSIONS]: shorts(0, 0, 3, METADATA, 0, 0, HANDSHAKE, 1, 1, AUTHENTICATE, 0, 0, 0, 0),
  [HANDSHAKE]: Buffer.concat([shorts(0, 0, 1, 5), Buffer.from('PLAIN')]),
  [AUTHENTICATE]: shorts(0, 0xffff, 0, 0),
};
const users = [];
const server = createServer((socket) =>
  socket.on('data', (request) => {
    const key = request.readInt16BE(4);
    if (key === AUTHENTICATE) users.push(request.toString('latin1').split('\0').at(-2));
    const body = Buffer.concat([request.subarray(8, 12), responses[key]]);
    socket.write(Buffer.concat([shorts(0, body.length), body]));
  }),
).listen(0, '127.0.0.1', async () => {
  const brokers = [`127.0.0.1:${server.address().port}`];
  const logIn = (sasl) => new Kafka({ brokers, sasl, logLevel: logLevel.NOTHING }).admin().connect();
  const sasl = { mechanism: 'plain', username: 'first', password: 'secret' };
  const earlyCopy = { ...sasl, username: 'second' };
  await logIn(sasl);
  await logIn(earlyCopy);
  await logIn({ ...sasl, username: 'second' });
  console.log(`original ${users[0]}, early copy ${users[1]}, late copy ${users[2]}`);
  process.exit(0);
});
JS
seen=$(NODE_NO_WARNINGS=1 node run.cjs)
echo "kafkajs 2.2.4 logs in as: $seen"
[ "$seen" = 'original first, early copy second, late copy first' ] || { echo 'This has changed.'; exit 1; }
