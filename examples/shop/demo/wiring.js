const only = (type) => ({ exact: { type } });

/** Retries and files take seconds instead of minutes, to keep the demo short. */
const subscriptions = (mailUrl) => ({
  payments: { kind: 'queue', filter: only('order.placed') },
  mail: {
    kind: 'webhook',
    filter: only('order.paid'),
    webhook: {
      url: mailUrl,
      retry: { maxAttempts: 11, backoffSeconds: [1, 1, 2, 2, 5, 5, 10, 10, 30, 30] },
    },
  },
  reports: {
    kind: 'batch',
    filter: only('order.paid'),
    batch: { maxSeconds: 2, files: { url: 'file:sales', format: 'ndjson' } },
  },
  analytics: { kind: 'queue', filter: only('order.placed') },
  live: { kind: 'stream' },
});

/**
 * Creates the topic, a subscription for each consumer, and keys with few rights.
 * @returns the secrets of each service, as environment variables
 */
export async function wire(millrace, mailUrl, signal) {
  // The demo's orders must never reach a real topic of this name.
  await millrace.topics.put('orders', {}, { signal, adopt: false });
  for (const [id, definition] of Object.entries(subscriptions(mailUrl))) {
    await millrace.subscriptions.put(id, { topic: 'orders', ...definition }, { signal });
  }
  const key = async (rights) => ({
    MILLRACE_API_KEY: (await millrace.keys.create(rights, { signal })).key,
  });
  return {
    orders: await key({ scopes: ['publish'], topics: ['orders'] }),
    payments: await key({ scopes: ['publish', 'consume'], topics: ['orders'] }),
    analytics: await key({ scopes: ['consume'], subscriptions: ['analytics'] }),
    live: await key({ scopes: ['consume'], subscriptions: ['live'] }),
    mail: { WEBHOOK_SECRET: await millrace.webhook('mail').secret({ signal }) },
  };
}
