/** The requests of somebody who opens another page of the console every five seconds. */
const PAGES = [
  ['/v1/activity/overview', '/v1/activity/series?rangeSeconds=3600'],
  ['/v1/activity/subscriptions?sort=health&order=desc'],
  ['/v1/tenants?limit=50&sort=health'],
  ['/v1/tenants?limit=5&prefix=Firm', '/v1/subscriptions?limit=5&q=customer-7'],
  ['/v1/activity/topics', '/v1/topics/invoices/events?limit=20'],
  ['/v1/activity/attempts?limit=50&tenant=north'],
  [
    '/v1/queues/jobs/stats',
    '/v1/queues/jobs/jobs?state=waiting',
    '/v1/subscriptions/jobs/dead-letters',
  ],
  ['/v1/cluster'],
];

export async function start({ installation, latencies, sending }) {
  sending.every(5, async (round) => {
    const began = Date.now();
    await Promise.all(PAGES[round % PAGES.length].map((path) => installation.call('GET', path)));
    latencies.add('console', began);
  });
}
