import { jest } from '@jest/globals';

import { defineRequest } from '#kafka/contracts/contract.js';
import { errorCode } from '#lib/errors/error-code.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { ModuleName } from '#model/module-names.js';
import type { TransportCore } from '../transport-core.js';
import { headerNames, recordHeaders, textHeaders } from '../wire/headers.js';
import { RequestClient, type RequestOptions } from './request-client.js';

const TIMED_OUT = 'TRANSPORT.REQUEST_TIMED_OUT';
const NEVER = 3_600_000;

const questionTo = (owner: ModuleName) =>
  defineRequest<object, string>({
    name: `${owner}.question.ask.v1`,
    owner,
    access: 'internal',
    description: 'A question.',
    schema: {},
    replySchema: {},
  });

describe('a request to another module', () => {
  let client: RequestClient;
  let sent: LogRecord;
  let acknowledge: () => Promise<void>;

  beforeEach(() => {
    jest.useFakeTimers();
    acknowledge = async () => undefined;
    const send = ([{ records }]: [{ records: [LogRecord] }]) => {
      [sent] = records;
      return acknowledge();
    };
    const core = {
      names: { replies: () => 'replies', of: () => 'requests' },
      topics: { ensure: async () => undefined, forget: () => undefined },
      signer: { sign: () => 'signature' },
      metrics: { timeRequest: () => undefined },
      sender: { send },
    };
    client = new RequestClient('catalog', core as unknown as TransportCore, {} as never);
    jest.spyOn(client['replies'].listener, 'listening').mockResolvedValue();
  });
  afterEach(() => void jest.useRealTimers());

  /** Asks a module that replies after `replyMs`. The times of the result count from the call. */
  async function ask(replyMs: number, owner: ModuleName = 'queues', options?: RequestOptions) {
    const begun = Date.now();
    setTimeout(() => client['replies']['take']({ ...sent, value: Buffer.from('"yes"') }), replyMs);
    const ended = client
      .request(questionTo(owner), {}, options)
      .catch(errorCode)
      .then((result) => ({ result, tookMs: Date.now() - begun }));
    await jest.runAllTimersAsync();
    const deadlineMs = Number(textHeaders(sent.headers)[headerNames.deadline]) - begun;
    return { ...(await ended), deadlineMs };
  }

  it('waits for a slow module', async () => {
    expect(await ask(14_000)).toMatchObject({ result: 'yes' });
  });

  it('fails at its deadline, which is shorter until a silent module replies again', async () => {
    expect(await ask(NEVER)).toEqual({ result: TIMED_OUT, tookMs: 15_000, deadlineMs: 15_000 });
    expect(await ask(14_000, 'webhooks')).toMatchObject({ result: 'yes' });
    expect(await ask(NEVER)).toEqual({ result: TIMED_OUT, tookMs: 5_000, deadlineMs: 5_000 });
    await ask(10);
    expect(await ask(14_000)).toMatchObject({ result: 'yes' });
  });

  it('waits long again after a late reply, so that a slow module can get through', async () => {
    await ask(NEVER);
    expect(await ask(6_000)).toMatchObject({ result: TIMED_OUT, tookMs: 5_000 });
    expect(await ask(6_000)).toMatchObject({ result: 'yes' });
  });

  it.each([14_999, 15_001])('takes "too late" after %i ms for no outage', async (ms) => {
    const error = { code: 'TRANSPORT.DEADLINE_PASSED', kind: 'unavailable', message: 'Too late.' };
    const refusal = recordHeaders({ [headerNames.error]: JSON.stringify(error) });
    const refuse = () =>
      client['replies']['take']({ ...sent, headers: [...sent.headers, ...refusal] });
    setTimeout(refuse, ms);
    expect(await ask(NEVER)).toMatchObject({ result: TIMED_OUT });
    expect(await ask(14_000)).toMatchObject({ result: 'yes' });
  });

  it('keeps a fixed timeout, and takes it for no sign of an outage', async () => {
    expect(await ask(NEVER, 'queues', { timeoutMs: 2_000 })).toMatchObject({ tookMs: 2_000 });
    expect(await ask(14_000)).toMatchObject({ result: 'yes' });
  });

  it('does not fail before its deadline while Kafka may still store it', async () => {
    acknowledge = () => new Promise((_, reject) => setTimeout(reject, 6_000, new Error('late')));
    expect(await ask(14_000)).toMatchObject({ result: 'yes' });
    expect(await ask(NEVER)).toEqual({ result: TIMED_OUT, tookMs: 15_000, deadlineMs: 15_000 });
  });

  it.each([
    [1_000, 'yes', []],
    [30_000, TIMED_OUT, ['yes']],
    [NEVER, TIMED_OUT, []],
  ])(
    'with a reply after %i ms returns %s, and passes on %j as late',
    async (ms, result, expected) => {
      const late: unknown[] = [];
      const onLateReply = (reply: unknown) => void late.push(reply);
      expect(await ask(ms, 'queues', { onLateReply })).toMatchObject({ result });
      expect(late).toEqual(expected);
      expect(client['replies']['expected'].size).toBe(0);
    },
  );

  it('fails at once if Kafka refuses it', async () => {
    acknowledge = () => Promise.reject(new Error('forbidden'));
    expect(await ask(NEVER)).toMatchObject({ result: 'TRANSPORT.UNAVAILABLE', tookMs: 0 });
  });
});
