#!/usr/bin/env bash
# cron-parser 5.10.7 (npm) says that it handles daylight saving. Lord Howe Island sets its clocks
# forward by half an hour, from 02:00 to 02:30. Expected: "*/15 * * * *" names a time every 15
# minutes, as it does in zones that shift by an hour. Seen: 02:30 and 02:45 are left out, although
# both exist, so 45 minutes pass between two runs. croner 11.2.0 names both.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . cron-parser@5.10.7
seen=$(node - <<'JS'
const { CronExpressionParser } = require('cron-parser');
const options = { tz: 'Australia/Lord_Howe', currentDate: new Date('2026-10-03T15:00:00Z') };
const times = CronExpressionParser.parse('*/15 * * * *', options).take(3);
console.log(times.map((time) => time.toISOString().slice(11, 16)).join(' '));
JS
)
echo "Node $(node --version), cron-parser 5.10.7: the runs after 15:00 UTC: $seen"
[ "$seen" = '15:15 16:00 16:15' ] || { echo 'This has changed.'; exit 1; }
