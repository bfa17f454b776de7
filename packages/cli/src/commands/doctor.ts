import { setTimeout as sleep } from 'node:timers/promises';

import { MillraceError } from '@millrace/client';

import type { Command } from '../command.js';
import { envFile } from '../dev/environment.js';
import { codeOf, Failure, failureOf } from '../failure.js';
import type { Session } from '../session.js';
import { counted } from '../text.js';

/** The header `Date` has whole seconds, so a small difference means nothing. */
const TOLERANCE_MS = 5_000;

/** 30 s, which is longer than a consumer group keeps the place of a killed process. */
const JOINING = { tries: 60, pauseMs: 500 };

interface Check {
  readonly name: string;
  readonly ok: boolean;
  readonly detail?: string;
}

const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof MillraceError && error.status === status;

const isUnserved = ({ name, ok, detail }: Check): boolean =>
  name.endsWith('.delivery') && ok && detail !== undefined;

/** A process stays ready after these warnings, but subscriptions will wait, or data may be missing. */
const assessed = (check: Check): Check =>
  (['schema-registry', 'failover', 'restore'].includes(check.name) || isUnserved(check)) &&
  check.detail?.startsWith('Warning: ')
    ? { ...check, ok: false, detail: check.detail.replace('Warning: ', '') }
    : check;

/** Adds `millrace doctor`. */
export function addDoctor(program: Command, session: () => Session): void {
  program
    .command('doctor')
    .summary("check the address, the server, the key, the clocks and Kafka's ACLs")
    .description(
      "Checks that Millrace answers, that its parts are ready, that it accepts your key, and that its clock agrees with this machine's. With an admin key, it also names the permissions that Millrace lacks in Kafka, and says how long payloads can stay. It changes nothing.",
    )
    .option('--kafka', 'only check that Millrace could start on the Kafka in KAFKA_BROKERS')
    .examples('doctor', 'doctor --kafka', 'doctor --url https://example.com/millrace --json')
    .action(({ kafka }) => (kafka ? checkKafka : doctor)(session()));
}

/** Runs the server's code here, because a Millrace that cannot start cannot be asked. */
async function checkKafka(session: Session): Promise<void> {
  await report(session, await (await session.host.backups()).tryKafka());
}

async function doctor(session: Session) {
  const parts = await readinessAfterJoining(session);
  const address = { name: 'address', ok: true, detail: `Millrace answers at ${session.url}.` };
  const clock = await checkClock(session);
  const refusal = await refusalOfKey(session);
  const key = { name: 'key', ok: !refusal, detail: refusal?.message ?? 'Millrace accepts it.' };
  const isKafkaUp = parts.every(({ name, ok }) => ok || name !== 'kafka');
  const permissions = refusal || !isKafkaUp ? [] : await checkPermissions(session);
  const checks: readonly Check[] = [address, ...parts.map(assessed), clock, key, ...permissions];
  const retention = refusal || !isKafkaUp ? [] : await checkRetention(session);
  const signIn = refusal ? [] : await checkSignIn(session);
  const keys = refusal ? [] : await checkKeys(session);
  await report(session, [...checks, ...keys, ...signIn, ...retention], refusal);
}

async function report(session: Session, checks: readonly Check[], refusal?: Failure) {
  for (const check of checks) {
    const { name, ok, detail = ok ? 'ready' : 'not ready' } = check;
    await session.show(check, `${ok ? 'ok    ' : 'FAILED'}  ${name}: ${detail}`);
  }
  const failed = checks.filter(({ ok }) => !ok).map(({ name }) => name);
  if (failed.length > 0)
    throw new Failure(
      refusal?.kind ?? 'failed',
      `Failed checks: ${[...new Set(failed)].join(', ')}.`,
    );
}

/** Millrace answers before its modules have their groups and partitions. That is no fault yet. */
async function readinessAfterJoining(session: Session): Promise<readonly Check[]> {
  for (let tried = 1; ; tried++) {
    const checks = await readiness(session);
    const failing = checks.filter((check) => !check.ok || isUnserved(check));
    const isJoining = failing.every(
      (each) => each.name.startsWith('transport.') || isUnserved(each),
    );
    if (failing.length === 0 || !isJoining || tried === JOINING.tries) return checks;
    if (tried === 1)
      session.note(
        'Waiting for the modules to join their consumer groups, and to serve their partitions.',
      );
    await sleep(JOINING.pauseMs, undefined, { signal: session.signal });
  }
}

async function readiness(session: Session): Promise<readonly Check[]> {
  try {
    return (await session.request('GET', '/readyz', { retry: false })).checks;
  } catch (error) {
    if (codeOf(error) === 'HEALTH.NOT_READY') {
      // This 503 is an answer, so the time for one begins again.
      session.patience.stop();
      return (error as MillraceError).problem['checks'] as Check[];
    }
    if (hasStatus(error, 404)) {
      const detail =
        'Not checked: this address has no /readyz. Behind a gateway, ask each process.';
      return [{ name: 'readiness', ok: true, detail }];
    }
    session.note(
      'Start Millrace with `millrace serve` or `npm start`, or set MILLRACE_URL to its address.',
    );
    const { env } = session.host;
    if (!session.signal.aborted && { ...envFile(env), ...env }['KAFKA_BROKERS']) {
      session.patience.stop();
      session.note('Checking whether it could start on the Kafka in KAFKA_BROKERS.');
      await checkKafka(session).catch((cause: unknown) => session.note(failureOf(cause).message));
    }
    throw error;
  }
}

async function checkClock({ host, url, signal, patience }: Session): Promise<Check> {
  const before = Date.now();
  const response = await patience.watch(host.fetch(`${url.replace(/\/$/, '')}/livez`, { signal }));
  await response.body?.cancel();
  const theirs = Date.parse(response.headers.get('date') ?? '');
  if (Number.isNaN(theirs))
    return { name: 'clock', ok: true, detail: 'Not compared: the response has no date.' };
  // The time that the request took does not count.
  const apartMs = Math.max(before - theirs, theirs - Date.now());
  if (apartMs <= TOLERANCE_MS) return { name: 'clock', ok: true, detail: 'The clocks agree.' };
  const difference = `${Math.round(apartMs / 1000)} s ${before > theirs ? 'ahead of' : 'behind'}`;
  const detail = `This machine is ${difference} the server. Synchronise the clocks: times such as --from 15m and the check of webhook signatures depend on them.`;
  return { name: 'clock', ok: false, detail };
}

/**
 * The result of a check whose request has failed.
 * @param hidden what to say if the key may not ask, or the module does not run; default: nothing
 */
function unanswered(name: string, error: unknown, hidden?: string): readonly Check[] {
  if (!(error instanceof MillraceError)) throw error;
  if (error.status !== 403 && error.status !== 404)
    return [{ name, ok: false, detail: failureOf(error).message }];
  return hidden ? [{ name, ok: true, detail: hidden }] : [];
}

const needsAdmin = (module: string): string =>
  `Not checked: this needs an admin key, and the module \`${module}\`.`;

/** Lets the server try its identity provider. There is no check without one, or without `admin`. */
const checkSignIn = (session: Session): Promise<readonly Check[]> =>
  session.request('GET', '/v1/sign-in/check', { retry: false }).then(
    (check) => [{ name: 'sign-in', ...check }],
    (error: unknown) => unanswered('sign-in', error),
  );

/** One check for each missing permission. */
async function checkPermissions(session: Session): Promise<readonly Check[]> {
  const name = 'permissions';
  try {
    const found = await session.request('GET', '/v1/cluster/permissions', { retry: false });
    const checks = found.missing.map(({ isRequired, detail }) => ({
      name,
      ok: !isRequired,
      detail: `Millrace's Kafka user lacks ${detail}${isRequired ? '' : ', so nobody can publish there'}.`,
    }));
    if (!found.isComplete)
      return [
        ...checks,
        {
          name,
          ok: true,
          detail: 'Not all checked: this Kafka has no ACLs, or does not report them.',
        },
      ];
    return checks.length > 0 ? checks : [{ name, ok: true, detail: 'Kafka grants all of them.' }];
  } catch (error) {
    return unanswered(name, error, needsAdmin('cluster'));
  }
}

/** Keys from before 0.6.0 have kept their right. That is no failure, because programs may need it. */
async function checkKeys(session: Session): Promise<readonly Check[]> {
  const [name, ids] = ['keys', [] as string[]];
  try {
    let cursor: string | undefined;
    do {
      const page = await session.request('GET', '/v1/keys', { query: { cursor }, retry: false });
      for (const { id, scopes, subscriptions, topics, publishTopics } of page.data)
        if (scopes.includes('publish') && subscriptions && !topics && !publishTopics) ids.push(id);
      cursor = page.nextCursor ?? undefined;
    } while (cursor !== undefined);
  } catch (error) {
    return unanswered(name, error);
  }
  const detail = `These are limited to subscriptions, but may publish to other topics too: ${ids.join(', ')}. Replace them with new keys.`;
  return ids.length === 0 ? [] : [{ name, ok: true, detail }];
}

/** A place without a limit is no failure, because that is the default. */
async function checkRetention(session: Session): Promise<readonly Check[]> {
  const said = (detail: string): Check => ({ name: 'retention', ok: true, detail });
  try {
    const { longest, unbounded } = await session.request('GET', '/v1/activity/retention', {
      retry: false,
    });
    const days = counted(Math.ceil(longest.seconds / 86_400), 'day');
    return [
      said(`Where there is a limit, a payload can stay for up to ${days}, in ${longest.place}.`),
      ...unbounded.map((place) => said(`No limit: ${place}.`)),
    ];
  } catch (error) {
    return unanswered('retention', error, needsAdmin('activity'));
  }
}

async function refusalOfKey(session: Session): Promise<Failure | undefined> {
  try {
    await session
      .request('GET', '/v1/topics', { query: { limit: 1 }, retry: false })
      .catch((error: unknown) => {
        if (!hasStatus(error, 404)) throw error;
        // A process without `catalog`. Each has this route, but a gateway does not.
        return session.request('GET', '/metrics', { retry: false });
      });
    return undefined;
  } catch (error) {
    // A key that may not list topics is still a valid key.
    return hasStatus(error, 403) ? undefined : failureOf(error);
  }
}
