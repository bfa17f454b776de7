import { basename, resolve } from 'node:path';

import { readSources } from './support/sources.js';

/** The files that start and stop a task themselves, and why. */
const OWNERS = {
  'task-runner.ts': 'It owns all other tasks.',
  'group-consumer.ts': 'It commits offsets until it has left its group.',
  'delivery-engine.ts': 'The engine also runs in simulations, without an application.',
  'lease-keeper.ts': 'It renews leases until it releases them.',
  'kafka-watch.ts': 'It belongs to the platform, and ends the application.',
  'registration.ts': 'It begins before the application exists, and ends after it.',
};

const filesWith = (code: RegExp): string[] =>
  readSources(resolve(import.meta.dirname, '../..'), 'src')
    .filter(({ path, text }) => !path.endsWith('.spec.ts') && code.test(text))
    .map(({ path }) => basename(path))
    .sort();

describe('periodic tasks', () => {
  it('are added to the task runner, so that nobody can forget to start or stop one', () => {
    expect(filesWith(/new PeriodicTask\(/)).toEqual(Object.keys(OWNERS).sort());
  });

  it('use the runner that Nest injects, because no other one starts', () => {
    expect(filesWith(/new TaskRunner\(/)).toEqual([]);
  });
});
