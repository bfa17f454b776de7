#!/usr/bin/env bash
# croner 11.2.0 (npm) moves a daily run out of the hour that daylight saving skips: in Berlin,
# "30 2 * * *" still runs on that day. Nuuk's clocks jump from 23:00 to 00:00. Expected: the same for
# "30 23 * * *". Seen: that day has no run, so the week around it has six runs, not seven.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . croner@11.2.0
seen=$(node - <<'JS'
const { Cron } = require('croner');
const [from, to] = [new Date('2026-03-25T12:00Z'), new Date('2026-04-01T12:00Z')];
const runs = (cron, timezone) =>
  new Cron(cron, { timezone }).nextRuns(8, from).filter((run) => run < to).length;
console.log(runs('30 2 * * *', 'Europe/Berlin'), runs('30 23 * * *', 'America/Nuuk'));
JS
)
echo "Node $(node --version), croner 11.2.0: the runs of a week in Berlin and Nuuk: $seen"
[ "$seen" = '7 6' ] || { echo 'This has changed.'; exit 1; }
