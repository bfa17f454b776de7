import type { OutcomeRow, Share } from '../persistence/outcome.store.js';
import { PublishOutcomes } from './publish-outcomes.js';

describe('outcomes of a failing partition that fill a page', () => {
  it("let another partition's outcomes pass", async () => {
    const queue = { uid: 'q', settings: { outcomeTopic: 'ends' } };
    const rows = [0, 1].map((partition) => ({ id: String(partition), partition, lines: '' }));
    const stop = new AbortController();
    const tried: number[] = [];
    const page = (_: string, { partitions }: Share) =>
      rows.filter(({ partition }) => partitions.includes(partition)).slice(0, 1);
    const execute = (_: unknown, [row]: [OutcomeRow]) => {
      if (tried.push(row.partition) === 2) stop.abort();
      return [{ ...row, isRefused: false }];
    };
    let task!: { run(stopped: AbortSignal): Promise<void> };
    const unused = {} as never;
    new PublishOutcomes(
      { find: () => queue, values: () => [queue], onChange() {} } as never,
      { find: () => ({ assigned: [0, 1], partitionCount: 2 }) } as never,
      { page, finish() {} } as never,
      { execute } as never,
      unused,
      unused,
      unused,
      { add: (added: typeof task) => (task = added) } as never,
    ).onApplicationBootstrap();
    await task.run(stop.signal);
    expect(tried).toEqual([0, 1]);
  });
});
