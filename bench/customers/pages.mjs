/** The phase `pages`: times the requests that the console and the portal send for a page. */
import { percentile } from '../support/statistics.mjs';

const ROUNDS = 21;

/** The paths that each page requests at once. */
const pagesOf = (customer, name) => ({
  'the search for a name': [
    `/v1/tenants?limit=5&prefix=${name}`,
    `/v1/subscriptions?limit=5&q=${name}`,
    `/v1/topics?limit=5&q=${name}`,
  ],
  'the search for an id': [
    `/v1/tenants?limit=5&prefix=tenant-${customer}`,
    `/v1/subscriptions?limit=5&q=tenant-${customer}`,
  ],
  'the list of tenants': ['/v1/tenants?limit=50&sort=health'],
  "a tenant's page": [
    `/v1/tenants/tenant-${customer}`,
    `/v1/activity/subscriptions?tenant=tenant-${customer}`,
    `/v1/activity/attempts?limit=10&tenant=tenant-${customer}`,
  ],
  'the overview': ['/v1/activity/overview', '/v1/activity/series?rangeSeconds=3600'],
  'the list of subscriptions': ['/v1/activity/subscriptions?sort=health&order=desc'],
  'the list of topics': ['/v1/activity/topics'],
  'the portal': [
    '/v1/portal/endpoints',
    '/v1/portal/event-types',
    `/v1/portal/attempts?endpoint=hook-${customer}`,
    `/v1/portal/endpoints/hook-${customer}/progress`,
  ],
});

async function portalAuthorization(platform, tenant) {
  const { url } = await platform.call('POST', `/v1/tenants/${tenant}/portal-links`, {});
  const code = new URLSearchParams(new URL(url).hash.slice(1)).get('code');
  const { token } = await platform.call('POST', '/v1/portal/sessions', { code });
  return `Bearer ${token}`;
}

/** @returns the median time of each page, for the last customer */
export async function pages(customers) {
  const { platform, count } = customers;
  await customers.register();
  const customer = count - 1;
  const { id, name } = await platform.call('GET', `/v1/tenants/tenant-${customer}`);
  const portal = await portalAuthorization(platform, id);
  async function get(path) {
    const authorization = path.startsWith('/v1/portal/') ? portal : platform.authorization;
    const response = await fetch(platform.origin + path, { headers: { authorization } });
    const text = await response.text();
    if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${text}`);
  }
  const figures = {};
  for (const [page, paths] of Object.entries(pagesOf(customer, encodeURIComponent(name)))) {
    const times = [];
    while (times.length < ROUNDS) {
      const began = performance.now();
      await Promise.all(paths.map(get));
      times.push(performance.now() - began);
    }
    figures[`${page}, ms`] = percentile(times, 0.5);
  }
  return figures;
}
