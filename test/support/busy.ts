/** Errors that say only that the machine was too busy to answer in time. */
const BUSY = [
  'DATABASE.UNAVAILABLE',
  'LOG.UNAVAILABLE',
  'PORTAL.UNAVAILABLE',
  'TRANSPORT.DEADLINE_PASSED',
  'TRANSPORT.REQUEST_TIMED_OUT',
  'TRANSPORT.UNAVAILABLE',
];
const TRIES = 6;
/** A process gives Kafka only a second to confirm a new or unknown name. Nothing has changed then. */
const UNCONFIRMED = 'Kafka cannot confirm now whether this exists.';

/** Whether an error code is about the load of the machine, not about the request. */
export const isBusy = (code: string | undefined): boolean => BUSY.includes(code ?? '');

/** Whether to repeat a request of any method, because its error says that a lookup was late. */
export const awaitsLookup = (error: string, tries: number): boolean =>
  tries < TRIES && error.includes(UNCONFIRMED);

const codeIn = (body: string): string | undefined => /"code":"([^"]+)"/.exec(body)?.[1];

/**
 * Sends a request that must succeed. It follows the advice to try again if a busy machine has let
 * the request run out of time, and if its method is safe to repeat. An outage still fails.
 * @param textOf the body of a response
 */
export async function despiteLoad<Answer extends { readonly status: number }>(
  method: string,
  send: () => Promise<Answer>,
  textOf: (answer: Answer) => string,
): Promise<Answer> {
  for (let tries = 1; ; tries += 1) {
    const answer = await send();
    if (answer.status === 503 && awaitsLookup(textOf(answer), tries)) continue;
    const wasBusy = answer.status === 503 && isBusy(codeIn(textOf(answer)));
    if (!wasBusy || tries === TRIES || !['GET', 'PUT'].includes(method)) return answer;
  }
}
