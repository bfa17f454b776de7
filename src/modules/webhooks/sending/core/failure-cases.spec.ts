import { failureCaseOf, type FailureFacts } from './failure-cases.js';

const NONE: FailureFacts = {
  isBreakerClosed: false,
  opensBreaker: false,
  isProbe: false,
  isRejected: false,
  isRefused: false,
  acceptsOthers: false,
};

describe('a failed attempt', () => {
  it.each<[string, (keyof FailureFacts)[]]>([
    ['failure', ['isBreakerClosed', 'isRejected']],
    ['failure', ['isBreakerClosed', 'acceptsOthers']],
    ['failure', ['isBreakerClosed', 'isProbe']],
    ['bad event', ['isBreakerClosed', 'opensBreaker', 'isRejected', 'acceptsOthers']],
    ['one failure too many', ['isBreakerClosed', 'opensBreaker', 'isRejected']],
    ['late failure', ['isRejected', 'acceptsOthers']],
    ['failed probe', ['isProbe', 'isRefused']],
    ['rejected probe', ['isProbe', 'isRejected', 'acceptsOthers']],
    ['refused probe', ['isProbe', 'isRejected', 'isRefused']],
  ])('is a case of "%s" with %j', (name, facts) => {
    const given = Object.fromEntries(facts.map((fact) => [fact, true]));
    expect(failureCaseOf({ ...NONE, ...given })).toBe(name);
  });
});
