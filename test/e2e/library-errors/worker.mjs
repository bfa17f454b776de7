/** Lets each library fail for each cause and customer. See ../library-errors.slow.test.ts. */
import { Millrace } from '@millrace/client';

import { CUSTOMERS, libraries } from './libraries.mjs';

const [topic, queue, formerQueue] = process.argv.slice(2);
const millrace = new Millrace();
const jobs = Object.entries(libraries).flatMap(([type, causes]) =>
  Object.keys(causes).flatMap((key) => CUSTOMERS.map((data) => ({ type, key, data }))),
);
await Promise.all(jobs.map((job) => millrace.publish(topic, job)));

/** The text that the client of 0.2.0 sent. */
function formerText({ name, message, cause, errors }) {
  const inner = cause ?? errors?.[0];
  return [name !== 'Error' && name, message, inner && formerText(inner)].filter(Boolean).join(': ');
}

function formerStack({ stack = '', cause }) {
  const own = stack.replace(/^.*?(?=\n {4}at )/s, (message) => message.slice(0, 300));
  return cause ? `${own.slice(0, 1_950)}\nCaused by: ${formerStack(cause)}` : own;
}

async function handle({ event: { type, partitionkey, data } }) {
  await libraries[type][partitionkey](data);
}

async function handleAsBefore(message) {
  const error = await handle(message).catch((thrown) => thrown);
  throw { message: formerText(error).slice(0, 500), stack: formerStack(error) };
}

process.stdout.write(String(jobs.length));
const options = { concurrency: 4, onError() {} };
await Promise.all([
  millrace.work(queue, handle, options),
  millrace.work(formerQueue, handleAsBefore, options),
]);
