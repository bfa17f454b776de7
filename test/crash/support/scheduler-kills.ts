import { messageId } from '#model/events/message-id.js';
import { runId } from '#modules/scheduler/domain/run-event.js';
import type { ScheduleView } from '#modules/scheduler/http/schedule.dto.js';
import { eventually } from '../../support/eventually.js';
import { readAll } from './read-all.js';
import { createLoadTopic, type RealMillrace } from './real-millrace.js';
import { call } from './rest.js';

const TOPIC = 'later';
const PATH = `/v1/topics/${TOPIC}/scheduled-events`;
const SCHEDULE = '/v1/schedules/tick';
const KEYS = 8;
const BATCH = 1_000;

const eventOf = (sequence: number) => {
  const key = `k${sequence % KEYS}`;
  const id = `e${sequence}`;
  return {
    specversion: '1.0',
    source: '/shop',
    type: 'due',
    id,
    partitionkey: key,
    data: { key, sequence },
    ...(key === 'k0' && { replace: true, idempotencyKey: id }),
  };
};

async function scheduleBatch({ url, adminKey }: RealMillrace, batch: number): Promise<number> {
  const events = Array.from({ length: BATCH }, (_, at) => eventOf(batch * BATCH + at));
  const answer = await fetch(`${url}${PATH}?delaySeconds=0`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${adminKey}`,
      'content-type': 'application/cloudevents-batch+json',
    },
    body: JSON.stringify(events),
  });
  await answer.arrayBuffer();
  return answer.status;
}

/** Pauses the schedule. @returns the message id of each second up to its last run */
async function endSchedule(millrace: RealMillrace): Promise<string[]> {
  const { createdAt, lastRun } = await call<ScheduleView>(millrace, 'POST', `${SCHEDULE}/pause`);
  const ids: string[] = [];
  for (let at = Date.parse(lastRun!.at); at > Date.parse(createdAt); at -= 1_000)
    ids.unshift(messageId(TOPIC, { source: '/schedules/tick', id: runId('tick', new Date(at)) }));
  return ids;
}

/**
 * Kills everything while scheduled events go out: each batch is due as soon as it is accepted, and
 * a schedule runs every second.
 * @returns for each key, the events that were scheduled and those that are in the topic
 */
export async function scheduledThroughKill(millrace: RealMillrace) {
  const batches = 3;
  await createLoadTopic(millrace, TOPIC, [TOPIC]);
  const event = { partitionkey: 'tick', data: { key: 'tick' } };
  await call(millrace, 'PUT', SCHEDULE, {
    cron: '* * * * * *',
    missed: 'all',
    topic: TOPIC,
    event,
  });
  // Each batch replaces one of these. If one stayed, the list below would never be empty.
  for (let batch = 0; batch < batches; batch += 1)
    await call(
      millrace,
      'POST',
      `${PATH}?delaySeconds=86400&source=/shop&id=e${batch * BATCH}`,
      {},
    );
  for (let batch = 0; batch < batches; batch += 1)
    await eventually(
      () => scheduleBatch(millrace, batch),
      (status) => status === 202,
    );
  await millrace.kill('everything');
  await millrace.start();
  // As a client would that has not seen the response.
  await eventually(
    () => scheduleBatch(millrace, batches - 1),
    (status) => status === 202,
  );
  const restartedAt = Date.now();
  await eventually(
    () => call<ScheduleView>(millrace, 'GET', SCHEDULE),
    ({ nextRuns }) => Date.parse(nextRuns[0]!) > restartedAt,
    120,
  );
  const runs = await endSchedule(millrace);
  await eventually(
    () => call<{ data: unknown[] }>(millrace, 'GET', `${PATH}?limit=1`),
    ({ data }) => data.length === 0,
    120,
  );
  const byKey = (events: readonly { key: string; sequence: number }[]) =>
    Array.from({ length: KEYS }, (_, at) =>
      events.filter(({ key }) => key === `k${at}`).map(({ sequence }) => sequence),
    );
  const scheduled = Array.from({ length: batches * BATCH }, (_, at) => eventOf(at).data);
  const stored = await readAll(millrace, TOPIC);
  const storedRuns = stored.filter(({ key }) => key === 'tick').map((run) => run.messageId);
  return { scheduled: [...byKey(scheduled), runs], stored: [...byKey(stored), storedRuns] };
}
