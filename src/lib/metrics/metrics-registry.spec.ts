import { MetricsRegistry } from './metrics-registry.js';

describe('the metrics of Node', () => {
  it('begin with the first scrape, which already has the lag of the event loop', async () => {
    const registry = new MetricsRegistry();
    expect(registry.getMetricsAsArray()).toEqual([]);
    expect(await registry.metrics()).toMatch(/^nodejs_eventloop_lag_mean_seconds \d/m);
  });
});
