import type { Client } from 'pg';
import { DataSource, type EntityManager } from 'typeorm';

/** A node of a plan, as `auto_explain` reports it. */
interface PlanNode extends Readonly<Record<string, unknown>> {
  readonly Plans?: readonly PlanNode[];
}

/** The busiest step of a statement. */
export interface Reading {
  readonly rows: number;
  readonly step: string;
  readonly sql: string;
}

const EXPLAIN_ALL = `LOAD 'auto_explain'; SET auto_explain.log_analyze = on;
  SET auto_explain.log_buffers = on; SET auto_explain.log_timing = off;
  SET auto_explain.log_nested_statements = on; SET auto_explain.log_format = json;
  SET auto_explain.log_level = notice; SET statement_timeout = 0;
  SET idle_in_transaction_session_timeout = 0`;

/** A released savepoint keeps what `SET LOCAL` has set. */
const PLANNER = `SELECT string_agg(format('SET LOCAL %s = %s', name, setting), ';') AS sql
  FROM pg_settings WHERE name LIKE 'enable%'`;

/** An index page has about so many entries. No counter shows those that a scan passes. */
const ROWS_PER_PAGE = 100;
/** A lookup needs so many pages, and each row that it finds may need two more. */
const PAGES_PER_LOOKUP = 6;
/** A session reads the catalog when it first uses a function. */
const CATALOG_PAGES = 100;

function readingsOf(node: PlanNode, sql: string): readonly Reading[] {
  const count = (name: string): number => Number(node[name] ?? 0);
  const pagesOf = (of: PlanNode) =>
    Number(of['Shared Hit Blocks']) + Number(of['Shared Read Blocks']);
  const { Plans: below = [], 'Index Name': index } = node;
  const loops = count('Actual Loops');
  const removed = count('Rows Removed by Filter') + count('Rows Removed by Join Filter');
  const rows = loops * (count('Actual Rows') + removed);
  const pages = below.reduce((rest, each) => rest - pagesOf(each), pagesOf(node) - CATALOG_PAGES);
  // The pages of such a scan include those of the subquery that has found its ids.
  const isById = String(node['Index Cond']).includes('(id = ANY');
  const passed =
    index && !isById ? (pages - loops * PAGES_PER_LOOKUP - 2 * rows) * ROWS_PER_PAGE : 0;
  const step = [node['Node Type'], index ?? node['Relation Name'] ?? '', `x${loops}`].join(' ');
  return [
    { rows: Math.round(Math.max(rows, passed)), step, sql },
    ...below.flatMap((each) => readingsOf(each, sql)),
  ];
}

/**
 * Counts the rows that statements read, also those of triggers, in a session of its own.
 * @param plans `generic`: a prepared statement keeps the plan of its first run
 */
export async function openRowMeter({ options }: DataSource, plans: 'generic' | 'custom') {
  const extra = { ...options.extra, query_timeout: undefined };
  const dataSource = await new DataSource({ ...options, extra }).initialize();
  const runner = dataSource.createQueryRunner();
  const client = (await runner.connect()) as Client;
  await client.query(EXPLAIN_ALL);
  const resetPlanner: string = (await client.query(PLANNER)).rows[0].sql;
  let readings: Reading[] = [];
  client.on('notice', ({ message = '' }) => {
    const { Plan: plan, 'Query Text': sql } = JSON.parse(message.slice(message.indexOf('{')));
    readings.push(...readingsOf(plan, sql.replaceAll(/\s+/g, ' ').slice(0, 150)));
  });
  const query = runner.query.bind(runner);
  runner.query = (async (sql: string, ...rest: []) => {
    const isPrepared = sql.startsWith('/* prepared');
    await client.query(`SET plan_cache_mode = ${isPrepared ? `force_${plans}_plan` : 'auto'}`);
    return query(sql, ...rest);
  }) as typeof query;
  const { manager } = runner;
  const source = {
    manager,
    query: manager.query.bind(manager),
    async transaction(work: (manager: EntityManager) => Promise<unknown>) {
      const result = await work(manager);
      await client.query(resetPlanner);
      return result;
    },
  } as DataSource;
  return {
    /** Runs a statement without a time limit, and commits it. */
    run: (sql: string) => client.query(sql),
    /** Runs `work` in a transaction, and rolls that back. */
    async measure(work: (source: DataSource) => Promise<unknown>) {
      readings = [];
      await client.query('BEGIN; SET LOCAL auto_explain.log_min_duration = 0');
      try {
        await work(source);
      } finally {
        await client.query('ROLLBACK');
      }
      return readings;
    },
    close: () => runner.release().then(() => dataSource.destroy()),
  };
}
