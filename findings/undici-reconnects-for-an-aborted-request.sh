#!/usr/bin/env bash
# undici 7.30.2 (npm) opens a new connection after a running request was aborted, although the client
# has no other request and is closing. Nothing is sent over it. A sender that enforces its own timeout
# by aborting thus pays for a second TLS handshake with each timeout.
# Seen: one aborted POST and close() give the server 2 connections and 1 request; with destroy(), 1 and 1.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund undici@7.30.2
cat > abort.js <<'JS'
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from 'undici';
async function countsAfter(ending) {
  let [connections, requests] = [0, 0];
  const caller = new AbortController();
  const server = createServer(() => caller.abort((requests += 1)));
  await once(server.on('connection', () => (connections += 1)).listen(0, '127.0.0.1'), 'listening');
  const client = new Client(`http://127.0.0.1:${server.address().port}`);
  await Promise.allSettled([client.request({ path: '/', method: 'POST', signal: caller.signal })]);
  await client[ending]();
  await pause(500);
  server.close();
  return `${connections}/${requests}`;
}
console.log(`${await countsAfter('close')} ${await countsAfter('destroy')}`);
JS
seen=$(node abort.js)
echo "node $(node --version), undici 7.30.2: connections/requests after close, after destroy: $seen"
[ "$seen" = '2/1 1/1' ] || { echo 'This has changed.'; exit 1; }
