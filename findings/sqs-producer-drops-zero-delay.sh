#!/usr/bin/env bash
# sqs-producer 8.0.4 (npm) leaves out a delaySeconds of 0. In SQS, 0 overrides the delay of the
# queue and an absent value does not, so an urgent message waits for up to 15 minutes. Expected:
# DelaySeconds 0 in the request. Seen: none, while 1 is sent.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . 'sqs-producer@8.0.4' '@aws-sdk/client-sqs@3.1193.0'
seen=$(node --input-type=module - <<'JS'
import { Producer } from 'sqs-producer';

const send = async ({ input }) => {
  console.log(input.Entries.map((entry) => `${entry.Id}: ${entry.DelaySeconds}`).join('; '));
  return { Successful: [], Failed: [] };
};
const producer = Producer.create({ queueUrl: 'http://localhost/000000000000/jobs', sqs: { send } });
await producer.send([1, 0].map((delaySeconds) => ({ id: `${delaySeconds}`, body: 'job', delaySeconds })));
JS
)
echo "Node $(node --version), sqs-producer@8.0.4, @aws-sdk/client-sqs@3.1193.0: $seen"
[ "$seen" = "1: 1; 0: undefined" ] ||
  { echo 'This has changed.'; exit 1; }
