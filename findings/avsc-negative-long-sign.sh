#!/usr/bin/env bash
# avsc 5.7.9 (npm) reads some negative longs as positive ones, without an error. Avro keeps the sign
# in the lowest bit of twice the value, and avsc adds that up in a double. The bit is lost below
# -2^52, but the check for lost precision begins only near 2^53. Seen: the bytes of
# -5000000000000000, a safe integer, read as 5000000000000000.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund avsc@5.7.9
cat > read.js <<'JS'
import avsc from 'avsc';
// The specification's encoding: zigzag, then groups of seven bits.
const encode = (value) => {
  const bytes = [];
  let rest = (value << 1n) ^ (value >> 63n);
  for (; rest >= 128n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
};
const long = avsc.Type.forSchema('long');
console.log([-4000000000000000n, -5000000000000000n].map((n) => long.fromBuffer(encode(n))).join(' '));
JS
seen=$(node read.js)
echo "node $(node --version), avsc 5.7.9: -4e15 and -5e15 read as $seen"
[ "$seen" = '-4000000000000000 5000000000000000' ] || { echo 'This has changed.'; exit 1; }
