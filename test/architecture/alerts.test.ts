import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { alertRules, dashboardQueries, DEPLOY, isInstalled } from '../support/prometheus.js';

const read = (path: string): string => readFileSync(join(DEPLOY, path), 'utf8');
const rules = alertRules();

describe('the alert rules and the dashboard', () => {
  it('use only metrics that docs/reference/metrics.md lists', () => {
    const queries = [...rules.map(({ expr }) => expr), ...dashboardQueries()];
    const used = queries.flatMap((query) => query.match(/millrace_\w+/g) ?? []);
    const page = read('../docs/reference/metrics.md');
    expect(used.length).toBeGreaterThan(30);
    expect(
      used.filter((name) => !page.includes(`| \`${name.replace(/_(bucket|count)$/, '')}\``)),
    ).toEqual([]);
  });

  it('have each rule in docs/reference/metrics.md, with its severity and its time', () => {
    const rows = read('../docs/reference/metrics.md').matchAll(
      /^\| `(Millrace\w+)` +\| (\w+) +\| (\w*)/gm,
    );
    expect(Array.from(rows, ([, ...cells]) => cells)).toEqual(
      rules.map((rule) => [rule.alert, rule.labels.severity, rule.for ?? '']),
    );
  });

  it('keep each alert over a restart', () => {
    expect(rules.filter((rule) => rule.keep_firing_for !== '5m')).toEqual([]);
  });

  it('keep installations apart in each panel', () => {
    const selectors = dashboardQueries().flatMap((query) => query.match(/\w+\{.*?\}/g)!);
    expect(
      selectors.filter((one) => !one.includes('{namespace=~"$namespace", job=~"$job"')),
    ).toEqual([]);
  });

  it('have a test in which each rule fires', () => {
    const tests = read('prometheus-alerts.test.yml');
    expect(rules.filter(({ alert }) => !tests.includes(`alertname="${alert}"`))).toEqual([]);
  });
});

(isInstalled('promtool') ? describe : describe.skip)('the alert rules (needs promtool)', () => {
  it('pass their tests', () => {
    const args = ['test', 'rules', 'prometheus-alerts.test.yml'];
    const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: DEPLOY });
    expect({ status, output: `${stdout}${stderr}` }).toEqual({
      status: 0,
      output: expect.stringContaining('SUCCESS'),
    });
  });
});
