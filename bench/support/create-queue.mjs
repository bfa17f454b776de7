/** Creates a queue and its topics with calls that the client of each build has. */
export async function createQueue(client, id, { topic, queue }) {
  for (const name of [topic, queue?.outcomeTopic]) if (name) await client.topics.put(name);
  await client.subscriptions.put(id, { kind: 'queue', topic, start: 'earliest', queue });
  // It answers once the queue has an owner.
  await client.request('GET', '/v1/queues/{id}/peek', { params: { id } });
}
