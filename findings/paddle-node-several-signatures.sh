#!/usr/bin/env bash
# @paddle/paddle-node-sdk 3.10.0 (npm) reads only the last h1 of Paddle-Signature. A header with two
# signatures, as during the rotation of a secret, is therefore valid with only one of the two secrets.
# Seen: the same two signatures are accepted in one order, and rejected in the other.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund @paddle/paddle-node-sdk@3.10.0
cat > verify.js <<'JS'
import { createHmac } from 'node:crypto';
import { Paddle } from '@paddle/paddle-node-sdk';
const { webhooks } = new Paddle('key');
const [time, body] = [Math.floor(Date.now() / 1000), '{"event_id":"evt_1"}'];
const h1 = (secret) => `h1=${createHmac('sha256', secret).update(`${time}:${body}`).digest('hex')}`;
const isValid = (...secrets) =>
  webhooks.isSignatureValid(body, 'old', [`ts=${time}`, ...secrets.map(h1)].join(';'));
console.log(`${await isValid('new', 'old')} ${await isValid('old', 'new')}`);
JS
seen=$(node verify.js)
echo "node $(node --version), @paddle/paddle-node-sdk 3.10.0: ours last, ours first: $seen"
[ "$seen" = 'true false' ] || { echo 'This has changed.'; exit 1; }
