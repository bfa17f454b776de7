#!/usr/bin/env bash
# @platformatic/kafka 1.35.0 (npm) signs in again when 80% of a session is over (KIP-368). A broker
# expects SaslAuthenticate right after SaslHandshake. Expected: a Connection holds other requests
# back meanwhile, as Java's client does. Seen: a request that is made while the token provider works
# goes out between the two. The server here accepts every token, and records the requests' order.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . @platformatic/kafka@1.35.0
cat > run.mjs <<'JS'
import { createServer } from 'node:net';
import { Connection, metadataV12 } from '@platformatic/kafka';
const names = { 3: 'Metadata', 17: 'SaslHandshake', 36: 'SaslAuthenticate' };
const responses = {
  SaslHandshake: '0000' + '00000000',
  // No error, no challenge, and a session of 500 ms.
  SaslAuthenticate: '00' + '0000' + '00' + '01' + '00000000000001f4' + '00',
};
const order = [];
const server = createServer((socket) =>
  socket.on('data', (bytes) => {
    for (let at = 0; at < bytes.length; at += 4 + bytes.readInt32BE(at)) {
      const name = names[bytes.readInt16BE(at + 4)];
      if (order.push(name) === 5) {
        console.log(order.join(' '));
        process.exit(0);
      }
      if (name === 'Metadata') continue;
      const body = Buffer.concat([bytes.subarray(at + 8, at + 12), Buffer.from(responses[name], 'hex')]);
      socket.write(Buffer.concat([Buffer.from([0, 0, 0, body.length]), body]));
    }
  }),
).listen(0, '127.0.0.1', () => {
  let tokens = 0;
  const token = async () => {
    if (++tokens === 2) setImmediate(() => metadataV12.api(connection, [], false, false, () => {}));
    await new Promise((resolve) => setTimeout(resolve, 100));
    return 'token';
  };
  const connection = new Connection('finding', { sasl: { mechanism: 'OAUTHBEARER', token } });
  connection.connect('127.0.0.1', server.address().port);
});
JS
seen=$(NODE_NO_WARNINGS=1 timeout 60 node run.mjs)
echo "@platformatic/kafka 1.35.0 sends: $seen"
[ "$seen" = 'SaslHandshake SaslAuthenticate SaslHandshake Metadata SaslAuthenticate' ] || { echo 'This has changed.'; exit 1; }
