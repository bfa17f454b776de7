#!/usr/bin/env bash
# sqs-consumer 15.0.3 (npm) takes a number of seconds as terminateVisibilityTimeout, but reads 0 as
# false. A failed message then stays hidden for the whole visibility timeout. Expected:
# ChangeMessageVisibility with 0, as for true. Seen: no call for 0, while 1 and true work.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . 'sqs-consumer@15.0.3' '@aws-sdk/client-sqs@3.1193.0'
seen=$(node --input-type=module - <<'JS'
import { once } from 'node:events';
import { Consumer } from 'sqs-consumer';

for (const terminateVisibilityTimeout of [true, 1, 0]) {
  let sent = 'no call';
  const send = async ({ input }) => {
    if (input.ReceiptHandle) sent = input.VisibilityTimeout;
    return { Messages: [{ MessageId: '1', ReceiptHandle: 'handle', Body: 'job' }] };
  };
  const consumer = Consumer.create({
    queueUrl: 'http://localhost/000000000000/jobs',
    sqs: { send },
    terminateVisibilityTimeout,
    handleMessage: () => Promise.reject(new Error('The job failed.')),
  });
  consumer.start();
  await once(consumer, 'response_processed');
  consumer.stop();
  process.stdout.write(`${terminateVisibilityTimeout}: ${sent}; `);
}
JS
)
echo "Node $(node --version), sqs-consumer@15.0.3, @aws-sdk/client-sqs@3.1193.0: $seen"
[ "$seen" = "true: 0; 1: 1; 0: no call; " ] ||
  { echo 'This has changed.'; exit 1; }
