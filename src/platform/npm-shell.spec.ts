import { jest } from '@jest/globals';
import { onEndOfNpmShell } from './npm-shell.js';

/** How often the listener is called while the parent lives, and after it has ended. */
function callsUnder(script: string | undefined): readonly number[] {
  const original = Object.getOwnPropertyDescriptor(process, 'ppid')!;
  const listener = jest.fn();
  const callsWith = (parent: number): number => {
    Object.defineProperty(process, 'ppid', { value: parent, configurable: true });
    jest.advanceTimersByTime(10_000);
    return listener.mock.calls.length;
  };
  jest.useFakeTimers();
  try {
    callsWith(4_711);
    onEndOfNpmShell({ npm_lifecycle_script: script }, listener);
    return [callsWith(4_711), callsWith(1)];
  } finally {
    jest.useRealTimers();
    Object.defineProperty(process, 'ppid', original);
  }
}

describe('the end of the parent process', () => {
  it.each([`'millrace'`, '"millrace"', 'millrace serve --port 80', 'tsc && millrace serve'])(
    'is reported once under the script %s',
    (script) => expect(callsUnder(script)).toEqual([0, 1]),
  );

  it.each([undefined, 'millrace serve &', 'pm2 start millrace -- serve', 'millrace-broker'])(
    'is ignored under the script %s',
    (script) => expect(callsUnder(script)).toEqual([0, 0]),
  );
});
