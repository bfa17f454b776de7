import { writeSync } from 'node:fs';

/** The pipe to scripts/test/run.mjs. What the tests print cannot get into it. */
const RUNNER = 3;

/** Node 24 also ends a line at U+2028 and U+2029, which JSON does not escape. */
function send(message) {
  const line = JSON.stringify(message).replaceAll(/[\u2028\u2029]/g, String.raw`\n`);
  writeSync(RUNNER, `${line}\n`);
}

/** A Jest reporter that tells the runner of each file's start and result, in lines of JSON. */
export default class Reporter {
  onTestStart({ path }) {
    send({ path });
  }

  onTestResult({ path }, file) {
    const failed = file.testResults.filter(({ status }) => status === 'failed');
    const result = {
      seconds: file.perfStats.runtime / 1000,
      passed: file.numPassingTests,
      skipped: file.numPendingTests,
      failures: failed.map((test) => ({ name: test.fullName, message: test.failureMessages[0] })),
      // A file can also fail outside its tests: while it loads, or in `afterAll`.
      error: file.testExecError && (file.testExecError.message || file.failureMessage),
      details: file.failureMessage,
      logged: file.console?.map(({ message }) => message),
    };
    send({ path, result });
  }
}
