import { jest } from '@jest/globals';
import { suppressKafkajsTimerWarning } from './timer-warning.js';

describe("Node's warnings", () => {
  it("lose the one about kafkajs's timer, and no other", () => {
    const original = process.emitWarning;
    const printed = jest.fn();
    const ofKafkajs = `${-1 - Date.now()} is a negative number.\nTimeout duration was set to 1.`;
    const others = [
      ['-5 is a negative number.\nTimeout duration was set to 1.', 'TimeoutNegativeWarning'],
      [ofKafkajs, 'DeprecationWarning'],
      ['A leak', 'MaxListenersExceededWarning'],
    ] as const;
    process.emitWarning = printed;
    try {
      suppressKafkajsTimerWarning();
      process.emitWarning(ofKafkajs, 'TimeoutNegativeWarning');
      for (const [message, type] of others) process.emitWarning(message, type);
    } finally {
      process.emitWarning = original;
    }
    expect(printed.mock.calls).toEqual(others);
  });
});
