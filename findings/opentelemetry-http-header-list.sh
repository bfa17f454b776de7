#!/usr/bin/env bash
# Node's http.request takes headers as a flat list of names and values. With
# @opentelemetry/instrumentation-http 0.223.3 (npm) enabled, the list is copied into an object, so
# the server gets headers named 0, 1, … Seen: `0: webhook-id` and `1: 7`, instead of `webhook-id: 7`.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true}' > package.json
npm install --silent --no-audit --no-fund @opentelemetry/api@1.9.1 @opentelemetry/instrumentation-http@0.223.3
cat > send.js <<'JS'
const { HttpInstrumentation } = require('@opentelemetry/instrumentation-http');
new HttpInstrumentation().enable();
const http = require('node:http');
const server = http.createServer({ requireHostHeader: false }, (request) => {
  console.log(request.rawHeaders.slice(0, 4).join(' '));
  process.exit(0);
});
server.listen(0, '127.0.0.1', () =>
  http.request({ host: '127.0.0.1', port: server.address().port, headers: ['webhook-id', '7'] }).end(),
);
JS
seen=$(node send.js)
echo "node $(node --version), instrumentation-http 0.223.3: $seen"
[ "$seen" = '0 webhook-id 1 7' ] || { echo 'This has changed.'; exit 1; }
