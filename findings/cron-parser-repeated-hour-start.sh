#!/usr/bin/env bash
# cron-parser 5.10.7 (npm), "30 2 * * *" in Europe/Berlin, on the night in which 02:30 comes twice.
# Expected: the runs of an expression do not depend on where a search starts. Seen: after the first
# 02:30 (00:30 UTC), the next run is on the next day. But a search that starts 40 minutes later, as
# it does after a restart, finds the second 02:30 (01:30 UTC). So the daily job runs twice.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . cron-parser@5.10.7
seen=$(node - <<'JS'
const { CronExpressionParser } = require('cron-parser');
const next = (start) =>
  CronExpressionParser.parse('30 2 * * *', { tz: 'Europe/Berlin', currentDate: new Date(start) })
    .next().toISOString().slice(5, 16);
console.log(['00:00', '00:30', '01:10'].map((time) => next(`2026-10-25T${time}Z`)).join(' '));
JS
)
echo "Node $(node --version), cron-parser 5.10.7: the run after 00:00, 00:30 and 01:10 UTC: $seen"
[ "$seen" = '10-25T00:30 10-26T01:30 10-25T01:30' ] || { echo 'This has changed.'; exit 1; }
