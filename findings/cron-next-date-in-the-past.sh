#!/usr/bin/env bash
# cron 4.4.2 (npm). Santiago sets its clocks back at midnight, to 23:00 of the same day. Expected:
# getNextDateFrom returns a time after its argument. Seen: from 03:00 UTC, the start of the repeated
# hour, the next run of "*/15 * * * *" is 02:15 UTC, 45 minutes in the past. It is right in Berlin.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . cron@4.4.2
seen=$(node - <<'JS'
const { CronTime } = require('cron');
const minutes = (zone, start) =>
  (new CronTime('*/15 * * * *', zone).getNextDateFrom(new Date(start), zone) - new Date(start)) / 60_000;
console.log(minutes('Europe/Berlin', '2026-10-25T01:00Z'), minutes('America/Santiago', '2026-04-05T03:00Z'));
JS
)
echo "Node $(node --version), cron 4.4.2: minutes until the next run in Berlin and Santiago: $seen"
[ "$seen" = '15 -45' ] || { echo 'This has changed.'; exit 1; }
