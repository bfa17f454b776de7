import { CallTracer, type Call } from '#lib/tracing/call-tracer.js';
import { TENANT_SPANS_PER_SECOND } from './otel-tracer.js';
import { recordedSpans, SAMPLED, TRACE_ID, UNSAMPLED } from './testing/recorded-spans.js';

const span = { name: 'x', kind: 'client', parent: {}, attributes: {} } as const;

describe('a given trace', () => {
  it.each([
    [{ ratio: 0 }, { traceparent: SAMPLED }, true],
    [{ ratio: 0 }, { traceparent: SAMPLED.replace(/1$/, '3') }, true],
    [{ ratio: 1 }, { traceparent: UNSAMPLED }, false],
    [{ ratio: 1 }, { traceparent: `${SAMPLED}, ${SAMPLED}` }, false],
    [{ ratio: 1 }, { traceparent: SAMPLED, tracestate: 'a=1, millrace=0' }, false],
    [{ ratio: 0 }, { traceparent: UNSAMPLED, tracestate: 'millrace=1' }, true],
    [{ ratio: 0 }, { traceparent: SAMPLED, tracestate: 'amillrace=0' }, true],
    [{ parentBased: false, ratio: 1 }, { traceparent: UNSAMPLED }, true],
    [{ parentBased: false, ratio: 0.001 }, { traceparent: SAMPLED }, false],
    [{ parentBased: false, ratio: 0 }, { traceparent: SAMPLED, tracestate: 'millrace=1' }, false],
  ])('with the sampler %j and the context %j is sampled: %s', (sampler, context, isSampled) => {
    expect(recordedSpans(sampler).tracer.follows(context)).toBe(isSampled);
  });
});

describe("a tenant's spans", () => {
  it('are limited in each second, and take nothing from others', () => {
    const { tracer, time } = recordedSpans();
    const started = (tenant?: string) =>
      Array.from({ length: 150 }, () => tracer.start({ ...span, tenant })).filter(Boolean).length;
    expect([started('a'), started('a')]).toEqual([TENANT_SPANS_PER_SECOND, 0]);
    expect([started('b'), started()]).toEqual([TENANT_SPANS_PER_SECOND, 150]);
    expect(tracer.limited).toBe(450 - 2 * TENANT_SPANS_PER_SECOND);
    time.ms += 1_000;
    expect(started('a')).toBe(TENANT_SPANS_PER_SECOND);
  });

  it('leave out its tracestate', () => {
    const { tracer, ended } = recordedSpans();
    const parent = { traceparent: SAMPLED, tracestate: 'a=1' };
    for (const tenant of ['a', undefined]) tracer.start({ ...span, parent, tenant })?.end();
    const states = ended().map((each) => each.spanContext().traceState?.serialize());
    expect(states).toEqual([undefined, 'a=1']);
  });
});

describe('a call', () => {
  const call: Call = {
    name: 'GET',
    parent: { traceparent: SAMPLED },
    attributes: {},
    isOwn: false,
  };

  function setUp(ratio: number) {
    const { tracer, ended } = recordedSpans({ ratio });
    const calls = new CallTracer(tracer);
    const serve = <Result>(handle: () => Promise<Result>) => calls.serve(call, handle, () => ({}));
    const ask = async (tenant?: string | null): Promise<void> => {
      if (tenant !== undefined) calls.admit(tenant);
      await new Promise(setImmediate);
      calls.startRequest('send', {})?.end();
    };
    return { calls, ended, serve, ask };
  }

  it('is the parent of its own requests, also beside other calls', async () => {
    const { ended, serve, ask } = setUp(0);
    await Promise.all([serve(() => ask(null)), ask(null), serve(() => ask(null))]);
    const named = (wanted: string) => ended().filter(({ name }) => name === wanted);
    expect(named('GET').map((each) => each.spanContext().traceId)).toEqual([TRACE_ID, TRACE_ID]);
    expect(named('send').map((each) => each.parentSpanContext?.spanId)).toEqual(
      named('GET').map((each) => each.spanContext().spanId),
    );
  });

  it("has no span without a valid key, or by a tenant's wish", async () => {
    const { ended, serve, ask } = setUp(0);
    await Promise.all([serve(() => ask()), serve(() => ask('acme'))]);
    expect(ended()).toEqual([]);
  });

  it('is not the parent of work that it has left running', async () => {
    const { calls, ended, serve, ask } = setUp(1);
    let leftRunning: Promise<void> | undefined;
    const first = serve(async () => {
      calls.admit(null);
      leftRunning = ask();
    });
    await Promise.all([first, serve(() => leftRunning!)]);
    expect(ended().map(({ name }) => name)).toEqual(['GET']);
  });
});
