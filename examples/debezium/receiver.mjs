/** Verifies each change of the table `orders`, and prints it. */
import { expressWebhook } from '@millrace/client/webhooks';
import express from 'express';

// The key is text, so it has all digits of the id. JSON.parse rounds `after.id` above 2^53.
function print({ key, event }) {
  const { op, after } = event.data;
  if (op === 'd') console.log(`${key} is deleted`);
  else console.log(`${key} is ${after.status}: ${after.total.toFixed(2)}, due on ${after.due_on}`);
}

const app = express();
app.use('/hook', expressWebhook(process.env.WEBHOOK_SECRET, print));
app.listen(Number(process.env.PORT ?? 3000), '127.0.0.1', (error) => {
  if (error) throw error;
  console.log('waiting for changes');
});
