/** The files of deploy/ for Prometheus and Grafana, and a real Prometheus that uses them. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';

import { freePort } from '#platform/free-port.js';
import { untilPasses } from './until-passes.js';

export const DEPLOY = join(import.meta.dirname, '../../deploy');

export const isInstalled = (program: string): boolean =>
  spawnSync(program, ['--version']).status === 0;

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly keep_firing_for?: string;
  readonly labels: { readonly severity: string };
}

const read = (file: string): string => readFileSync(join(DEPLOY, file), 'utf8');

export const alertRules = (): readonly Rule[] =>
  (parse(read('prometheus-alerts.yml')) as { groups: { rules: Rule[] }[] }).groups.flatMap(
    ({ rules }) => rules,
  );

const dashboard = JSON.parse(read('grafana-dashboard.json')) as {
  panels: { targets?: { expr: string }[] }[];
  templating: { list: { type: string; query: string }[] };
};

/** The queries of the dashboard's panels. */
export const dashboardQueries = (): readonly string[] =>
  dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));

/** For each variable of the dashboard, a query that has data if Grafana finds a value to offer. */
export const variableQueries = (): readonly string[] =>
  dashboard.templating.list
    .filter(({ type }) => type === 'query')
    .map(({ query }) =>
      query.replace(/^label_values\((.+), (\w+)\)$/, '$1 unless on ($2) vector(1)'),
    );

/** One series of a query's result. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [at: number, value: string];
}

/** A Prometheus that scrapes and evaluates each second. */
export class Prometheus {
  private constructor(
    private readonly child: ChildProcess,
    private readonly folder: string,
    private readonly address: string,
  ) {}

  /** @param key for the scrapes */
  static async start(rules: readonly Rule[], key: string): Promise<Prometheus> {
    const folder = await mkdtemp(join(tmpdir(), 'millrace-prometheus-'));
    const job = {
      job_name: 'millrace',
      authorization: { credentials: key },
      file_sd_configs: [{ files: ['targets.json'], refresh_interval: '1s' }],
    };
    const config = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: ['rules.yml'],
      scrape_configs: [job],
    };
    // JSON is YAML.
    await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(config));
    await writeFile(
      join(folder, 'rules.yml'),
      JSON.stringify({ groups: [{ name: 'all', rules }] }),
    );
    const address = `127.0.0.1:${await freePort()}`;
    const options = [
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(folder, 'data')}`,
      `--web.listen-address=${address}`,
      '--scrape.discovery-reload-interval=200ms',
      '--log.level=error',
    ];
    const child = spawn('prometheus', options, { stdio: ['ignore', 'ignore', 'inherit'] });
    const prometheus = new Prometheus(child, folder, address);
    await untilPasses(() => prometheus.query('up'));
    return prometheus;
  }

  /** Replaces the targets. @param targets each as host and port */
  async scrape(targets: readonly string[]): Promise<void> {
    const draft = join(this.folder, 'draft');
    await writeFile(draft, JSON.stringify([{ targets, labels: { namespace: 'shop' } }]));
    await rename(draft, join(this.folder, 'targets.json'));
  }

  async query(query: string): Promise<readonly Series[]> {
    const url = `http://${this.address}/api/v1/query?${new URLSearchParams({ query })}`;
    const response = await fetch(url);
    if (!response.ok) throw new Error(`${query}: ${await response.text()}`);
    return ((await response.json()) as { data: { result: Series[] } }).data.result;
  }

  async stop(): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
    await rm(this.folder, { recursive: true, force: true });
  }
}
