#!/usr/bin/env bash
# embedded-postgres 18.4.0-beta.17 (npm) installs exit hooks through async-exit-hook.
# Expected: importing the package does nothing until a server starts. Seen: the import alone adds a
# listener for `message` to the process. Node keeps the IPC channel of a forked process open while
# there is such a listener, so Jest reported that a worker "has failed to exit gracefully".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts embedded-postgres@18.4.0-beta.17
cat > count.js <<'JS'
const before = process.listenerCount('message');
await import('embedded-postgres');
console.log(`${before} before the import, ${process.listenerCount('message')} after it`);
JS
seen=$(node count.js)
echo "embedded-postgres 18.4.0-beta.17, listeners for message: $seen"
[ "$seen" = '0 before the import, 1 after it' ] || { echo 'This has changed.'; exit 1; }
