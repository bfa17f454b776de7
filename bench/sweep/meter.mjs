/** What one step costs the servers and its caller. */
import { readFileSync } from 'node:fs';
import { TICKS_PER_SECOND } from '../support/cpu-seconds.mjs';
import { residentMegabytes, usageOfAll, watchMemory } from '../support/meters.mjs';

const SAMPLE_MS = 100;
const REQUESTS = /^millrace_http_request_duration_seconds_count\{(?!.*"\/metrics").* (\d+)$/gm;
const STATEMENTS = `SELECT calls::int, round(total_plan_time) AS planning, round(total_exec_time) AS running,
    left(regexp_replace(query, '\\s+', ' ', 'g'), 200) AS text
  FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'
  ORDER BY total_plan_time + total_exec_time DESC`;

const whole = (megabytes) => Math.max(0, Math.round(megabytes));

/** CPU seconds of this process, and of its children that have ended. */
function callerSeconds() {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(13, 15);
  const own = process.cpuUsage();
  return (own.user + own.system) / 1e6 + (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

async function requestsOf({ origin, authorization }) {
  const text = await (await fetch(`${origin}/metrics`, { headers: { authorization } })).text();
  return text.matchAll(REQUESTS).reduce((sum, [, count]) => sum + Number(count), 0);
}

/** @returns a function: the most megabytes that the site's child has had, or else this process's growth */
async function watchCaller(site) {
  const growth = await watchMemory(process);
  let most = 0;
  const timer = setInterval(async () => {
    // It may end while it is read.
    const now = site.child && (await residentMegabytes(site.child, 'VmHWM').catch(() => 0));
    if (now > most) most = now;
  }, SAMPLE_MS).unref();
  return () => {
    clearInterval(timer);
    return most || growth();
  };
}

/**
 * @param explains whether the figures name the dearest statements
 * @returns a function that runs a step, and resolves with its `result` and its figures
 */
export const meterOf = (site, explains) => async (work) => {
  const { platform, database } = site;
  const [growth, callerPeak] = [await watchMemory(platform), await watchCaller(site)];
  const requests = await requestsOf(platform);
  await database.query('SELECT pg_stat_statements_reset()');
  const before = await usageOfAll(platform);
  const [callerBefore, began] = [callerSeconds(), performance.now()];
  const result = await work();
  const [caller, seconds] = [callerSeconds() - callerBefore, (performance.now() - began) / 1000];
  const after = await usageOfAll(platform);
  const { rows } = await database.query(STATEMENTS);
  const lineOf = ({ calls, planning, running, text }) =>
    `\n  ${calls} calls, ${planning} + ${running} ms: ${text}`;
  return {
    result,
    seconds,
    caller,
    cpu: after.cpuSeconds - before.cpuSeconds + caller,
    postgres: after.cpuSecondsOf.postgres - before.cpuSecondsOf.postgres,
    megabytes: whole(await growth()),
    callerMegabytes: whole(await callerPeak()),
    requests: (await requestsOf(platform)) - requests,
    queries: rows.reduce((sum, { calls }) => sum + calls, 0),
    statements: explains ? rows.slice(0, 4).map(lineOf).join('') : '',
  };
};
