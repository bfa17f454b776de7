import { closeSync, openSync } from 'node:fs';
import { pino } from 'pino';

import { droppingStream, PinoLogger, readableLine } from './pino-logger.service.js';

function logged(write: (logger: PinoLogger) => void): Record<string, unknown>[] {
  const lines: string[] = [];
  write(new PinoLogger('info', { write: (line) => void lines.push(line) }));
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>);
}

describe('the log', () => {
  it("contains Nest's context and the stack of errors", () => {
    const [line, error] = logged((logger) => {
      logger.log('started', 'Main');
      logger.error('failed', 'Error: at x', 'Main');
    });
    expect(line).toMatchObject({ level: 30, msg: 'started', context: 'Main' });
    expect(error).toMatchObject({ level: 50, msg: 'failed', stack: 'Error: at x' });
  });

  it('contains the fields of an object, but no secrets', () => {
    const [line] = logged((logger) =>
      logger.warn(
        { message: 'm', topic: 't', key: 'mr_x', headers: { authorization: 'Bearer y' } },
        'C',
      ),
    );
    expect(line).toMatchObject({ msg: 'm', topic: 't' });
    expect(JSON.stringify(line)).not.toMatch(/mr_x|Bearer/);
  });

  it('contains errors with their cause', () => {
    const [line] = logged((logger) => logger.error(new Error('a', { cause: new Error('b') }), 'C'));
    expect(JSON.stringify(line)).toMatch(/a.*b/);
  });

  it('omits messages below its level', () => {
    expect(logged((logger) => logger.debug('x'))).toEqual([]);
  });

  it('drops lines that it cannot write, and reports them when it can write again', () => {
    const readOnly = openSync(import.meta.filename, 'r');
    const failing = [1, 2].map(() => pino.destination({ dest: readOnly, sync: true }));
    const lines: string[] = [];
    const working = { write: (line: string) => void lines.push(line) };
    const logger = new PinoLogger(
      'info',
      droppingStream(() => failing.pop() ?? working),
    );
    for (const message of ['a', 'b', 'c', 'd']) logger.warn(message);
    closeSync(readOnly);
    expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { level: 40, msg: expect.stringMatching(/^2 lines of the log could not be written: EBADF/) },
      { msg: 'c' },
      { msg: 'd' },
    ]);
  });

  it('is readable on a terminal', () => {
    const text = readableLine(
      JSON.stringify({ level: 30, time: 0, context: 'Main', msg: 'started', port: 1 }),
    );
    expect(text).toContain('00:00:00.000');
    expect(text).toContain('[Main] started {"port":1}');
  });
});
