#!/usr/bin/env bash
# @zoom/rivet 0.4.0 (npm) decodes the base64 body of a Lambda event as ASCII instead of UTF-8. So its
# AwsLambdaReceiver rejects a correctly signed event with a name such as "Müller".
# Seen: that event gets 200 as text and 400 as base64; "Miller" gets 200 in both forms.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund @zoom/rivet@0.4.0
cat > verify.js <<'JS'
import { createHmac } from 'node:crypto';
import { AwsLambdaReceiver } from '@zoom/rivet/meetings';
console.debug = () => {};
const handle = new AwsLambdaReceiver({ webhooksSecretToken: 'secret' }).start();
const time = String(Math.floor(Date.now() / 1000));
const statuses = [];
for (const topic of ['Miller', 'Müller'])
  for (const isBase64Encoded of [false, true]) {
    const text = JSON.stringify({ event: 'meeting.started', payload: { object: { topic } } });
    const signature = createHmac('sha256', 'secret').update(`v0:${time}:${text}`).digest('hex');
    const headers = { 'x-zm-signature': `v0=${signature}`, 'x-zm-request-timestamp': time };
    const body = isBase64Encoded ? Buffer.from(text).toString('base64') : text;
    statuses.push((await handle({ headers, body, isBase64Encoded }, {})).statusCode);
  }
console.log(statuses.join(' '));
JS
seen=$(node verify.js)
echo "node $(node --version), @zoom/rivet 0.4.0: Miller and Müller, each as text and base64: $seen"
[ "$seen" = '200 200 200 400' ] || { echo 'This has changed.'; exit 1; }
