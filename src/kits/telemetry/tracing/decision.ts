/**
 * Millrace's own member of `tracestate`. It stores a sampling decision that a reader could not
 * derive from `traceparent`, so the publisher's context stays as it is. See docs/design/activity.md#traces.
 */
const MEMBER = /(?:^|,)\s*millrace=([^,]*)/;
/** W3C Trace Context, section 3.3.1.1. */
const MOST_MEMBERS = 32;

/** Whether Millrace has decided to sample the trace; undefined: it has not decided. */
export function decisionIn(tracestate: string | undefined): boolean | undefined {
  const value = tracestate === undefined ? undefined : MEMBER.exec(tracestate)?.[1];
  return value === undefined ? undefined : value.trim() === '1';
}

/** The state with this decision as its first member, and without any other one. */
export function withDecision(tracestate: string | undefined, isSampled: boolean): string {
  const others = (tracestate ?? '')
    .split(',')
    .map((member) => member.trim())
    .filter((member) => member !== '' && !MEMBER.test(member));
  return [`millrace=${Number(isSampled)}`, ...others].slice(0, MOST_MEMBERS).join(',');
}
