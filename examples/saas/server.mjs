/** Parcelly, a small SaaS that sends webhooks and embeds the portal. See docs/webhooks/portal.md. */
import { Millrace } from '@millrace/client';
import express from 'express';
import { randomInt } from 'node:crypto';
import { fileURLToPath } from 'node:url';

const PORT = Number(process.env.PORT ?? 3000);
const TOPIC = 'shipments';
const branding = { name: 'Parcelly', color: '#0f766e' };

const users = new Map([
  ['ada', { customer: 'acme', mayEdit: true }],
  ['bob', { customer: 'acme', mayEdit: false }],
  ['cleo', { customer: 'globex', mayEdit: true }],
]);

const eventTypes = {
  'parcel.sent': 'A parcel has left the warehouse.',
  'parcel.delivered': 'A parcel has reached its recipient.',
};
const schema = {
  type: 'object',
  properties: { parcel: { type: 'integer', description: "The parcel's number." } },
  required: ['parcel'],
};

const millrace = new Millrace(); // reads MILLRACE_URL and MILLRACE_API_KEY
await millrace.topics.put(TOPIC, { portal: true, requireTenant: true });
for (const [type, description] of Object.entries(eventTypes))
  await millrace.topics.putSchema(TOPIC, type, { description, schema, examples: [{ parcel: 7 }] });

const app = express();
app.use(express.static(fileURLToPath(new URL('public', import.meta.url))));

// This stands for your login. Never take the customer from a request that anybody can write.
app.use('/api', (request, response, next) => {
  request.user = users.get(request.query.user);
  if (request.user) next();
  else response.sendStatus(401);
});

app.post('/api/portal-link', async ({ user }, response) => {
  response.json(await millrace.portalLink(user.customer, { readOnly: !user.mayEdit, branding }));
});

app.post('/api/parcels', async ({ user }, response) => {
  const data = { parcel: randomInt(1_000, 10_000) };
  for (const type of Object.keys(eventTypes))
    await millrace.publish(TOPIC, { type, tenant: user.customer, data });
  response.json(data);
});

app.listen(PORT, 'localhost', (error) => {
  if (error) throw error;
  console.log(`http://localhost:${PORT}`);
});
