import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import express from 'express';
import { serve } from './http.js';

async function readSales(folder) {
  const names = existsSync(folder) ? await readdir(folder, { recursive: true }) : [];
  const sales = new Map(); // by message id, so an event that was published twice counts once
  for (const name of names.filter((each) => each.endsWith('.ndjson.gz'))) {
    const text = gunzipSync(await readFile(join(folder, name))).toString();
    for (const line of text.split('\n').filter(Boolean)) {
      const row = JSON.parse(line);
      sales.set(row.message_id, JSON.parse(row.data));
    }
  }
  return [...sales.values()];
}

const app = express();
app.get('/report', async (request, response) => {
  const sales = await readSales(process.env.SALES_DIR);
  const cents = sales.reduce((sum, order) => sum + order.cents, 0);
  response.json({ cents, orders: sales.map((order) => order.id).sort() });
});
serve(app);
