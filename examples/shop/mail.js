import { expressWebhook } from '@millrace/client/webhooks';
import express from 'express';
import { serve } from './http.js';

async function sendReceipt({ event: { data: order } }) {
  console.log(`mailed ${order.id} to ${order.customer}`); // a real shop calls its mail provider
}

const app = express();
app.use(express.json());
app.use('/hook', expressWebhook(process.env.WEBHOOK_SECRET, sendReceipt));
serve(app);
