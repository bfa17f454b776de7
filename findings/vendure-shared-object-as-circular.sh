#!/usr/bin/env bash
# Vendure 3.7.3. A job's data has one address object twice, the second time one level deeper, and
# no cycle. Expected: both arrive, as with JSON.stringify. Seen: the text "[circular …]" replaces
# the second one, without a warning, before any queue stores the job.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --ignore-scripts --prefix . @vendure/core@3.7.3
cat > run.mjs <<'JS'
import { Job } from '@vendure/core';
const address = { city: 'Oslo' };
const job = new Job({ queueName: 'mail', data: { billing: address, parcel: { to: address } } });
console.log(JSON.stringify(job.data));
JS
seen=$(timeout 90 node run.mjs)
echo "Vendure 3.7.3: $seen"
[ "$seen" = '{"billing":{"city":"Oslo"},"parcel":{"to":"[circular *parcel.to]"}}' ] || { echo 'This has changed.'; exit 1; }
