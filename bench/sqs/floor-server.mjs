/**
 * The floor of an SQS server in Node: it verifies each signature, and passes messages through an
 * array. It has no disk, no leases and no MD5 sums.
 */
import { createServer } from 'node:http';
import { FIXED_CREDENTIALS, signerOf } from './signature.mjs';

const IDS = { MessageId: '0'.repeat(36), MD5OfMessageBody: '0'.repeat(32) };
const ReceiptHandle = 'r'.repeat(79);
const sign = signerOf(FIXED_CREDENTIALS);
const ready = [];
const polls = new Set();

function send({ Id, MessageBody: Body }) {
  ready.push({ MessageId: IDS.MessageId, MD5OfBody: IDS.MD5OfMessageBody, ReceiptHandle, Body });
  return { Id, ...IDS };
}

function receive({ MaxNumberOfMessages, WaitTimeSeconds }) {
  const take = () => ({ Messages: ready.splice(0, MaxNumberOfMessages) });
  if (ready.length > 0) return take();
  return new Promise((resolve) => {
    const answer = () => {
      clearTimeout(timer);
      polls.delete(answer);
      resolve(take());
    };
    const timer = setTimeout(answer, WaitTimeSeconds * 1000);
    polls.add(answer);
  });
}

const actions = {
  CreateQueue: ({ QueueName }) => ({ QueueUrl: `http://127.0.0.1/000000000000/${QueueName}` }),
  DeleteQueue: () => ({}),
  SendMessage: send,
  SendMessageBatch: ({ Entries }) => ({ Successful: Entries.map(send) }),
  ReceiveMessage: receive,
  DeleteMessage: () => ({}),
  DeleteMessageBatch: ({ Entries }) => ({ Successful: Entries.map(({ Id }) => ({ Id })) }),
};

createServer((request, response) => {
  const { headers } = request;
  const chunks = [];
  request.on('data', (chunk) => chunks.push(chunk));
  request.on('end', async () => {
    const body = Buffer.concat(chunks);
    if (headers.authorization !== sign(headers, body)) return response.writeHead(403).end();
    const result = await actions[headers['x-amz-target'].split('.')[1]](JSON.parse(body));
    while (ready.length > 0 && polls.size > 0) polls.values().next().value();
    return response.setHeader('content-type', headers['content-type']).end(JSON.stringify(result));
  });
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('listening'));
