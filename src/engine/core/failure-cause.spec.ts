import { patternOf, throwSiteOf } from './failure-cause.js';

// test/e2e/library-errors.slow.test.ts has the errors of real libraries for Node.
describe('the pattern of a message', () => {
  it.each([
    ['Order 17 costs 1,200.50.', 'Order * costs *.'],
    ['No abcdefab-d561-4287-aebc-abcdefabcdef or deadbeefcafe', 'No * or *'],
    ['No cus_NffrFeUfNVxHib', 'No *'],
    ['a.b+c@example.com bounced', '* bounced'],
    ['ECONNRESET 10.0.0.1:80 2026-01-01T10:00:00.000Z', 'ECONNRESET * *'],
    ['GET /users/u-8a/cart?name=Ada failed', 'GET /users/*/cart?* failed'],
    ['Order 404 failed with status 503', 'Order * failed with status 503'],
    ["Duplicate entry 'O'Neil' for key 'users.name'", "Duplicate entry * for key 'users.name'"],
    ['Unknown [403]: Order [17]', 'Unknown [403]: Order [*]'],
    ['Cannot parse "Ada Lovel', 'Cannot parse *'],
    ['No: {"error":"card_declined","name":"Ada"}', 'No: {"error":"card_declined","name":*}'],
    ["KeyError('price')", 'KeyError: price'],
    [
      `UniqueViolation('violates constraint "pk"\\nDETAIL:  Key (name)=(Ada) exists.')`,
      'UniqueViolation: violates constraint "pk"',
    ],
    [
      'Traceback (most recent call last):\n  File "a.py", line 1, in f\n    g()\nE: No.\n\n(See the docs)',
      'E: No. (See the docs)',
    ],
    ['a.JobException: Ada\n\tat a.B.c(B.java:1)\nCaused by: Timeout', 'a.JobException: Timeout'],
    ["query: SELECT a FROM b WHERE c = 'x: y': pq: deadlock", 'query: pq: deadlock'],
    ['SQL [update t set a = 1]; deadlock', 'SQL []; deadlock'],
    [
      'Invalid `a.b()` invocation in\n/a.js:1\n\n→ 1 f(Ada)\n\nNo.',
      'Invalid `a.b()` invocation: No.',
    ],
    ['Delete from the cart failed: select a plan', 'Delete from the cart failed: select a plan'],
    ['No: {"detail":"Database down"}', 'No: {"detail":"Database down"}'],
    ['No: {"errors":["Rate limited"]}', 'No: {"errors":["Rate limited"]}'],
    ['Bank said: "Your card was declined"', 'Bank said: "Your card was declined"'],
    ['SQLSTATE[08006] for 17', 'SQLSTATE[08006] for *'],
    ['Twilio error 21211', 'Twilio error 21211'],
    ['Error 2026-01-01 or code 12345678', 'Error * or code *'],
    ["SELECT a FROM b WHERE c = 'x y' timed out", 'timed out'],
    ['Invalid:\n - no price', 'Invalid: - no price'],
  ])('%j is %j', (message, pattern) => expect(patternOf(message)[1]).toBe(pattern));
});

describe('the place of an error', () => {
  const LIBRARY = '    at run (/app/node_modules/pg/a.js:1:1)\n    at f (node:net:1:1)';

  it.each([
    [
      `E\n${LIBRARY}\n    at async pay (file:///r7/main.4f3a.js:9:1)\n    at /b.js:1:1`,
      'at pay (main.*.js)',
    ],
    ['E\n    at C:\\app\\jobs.js:1:2', 'at jobs.js'],
    [`E\n${LIBRARY}`, undefined],
    [
      '  File "/a.py", line 1, in main\n  File "/b.py", line 2, in pay\n  File "/site-packages/c.py", line 3, in run',
      'at pay (b.py)',
    ],
    ['E\n    at /a.js:1:1\nCaused by: No 7\n    at /b.js:1:1', 'No *\nat b.js\nat a.js'],
  ])('in %j is %j', (stack, frame) => expect(throwSiteOf(stack, 'E')).toBe(frame));
});
