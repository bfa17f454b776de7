import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AcceptQueue } from './accept-queue.js';

/**
 * Plays a server that accepts one waiting connection in each turn, and always has a request.
 * @returns for each turn, whether requests could run (`r`) or had to wait (`-`)
 */
async function turnsOf(connections: number, requestsMs: number, acceptMs = 0): Promise<string> {
  let nowMs = 0;
  const server = new EventEmitter();
  const queue = new AcceptQueue({ monotonicMs: () => nowMs });
  queue.attach(server);
  let turns = '';
  for (let turn = 0; turn < 10; turn += 1) {
    if (turn < connections) server.emit('connection');
    turns += queue.pause === undefined ? 'r' : '-';
    nowMs += queue.pause === undefined ? requestsMs : acceptMs;
    await nextTurn();
  }
  return turns;
}

describe('waiting connections', () => {
  it('delay nothing while turns are short, or if there is only one', async () => {
    expect(await turnsOf(1, 100)).toBe('rrrrrrrrrr');
    expect(await turnsOf(10, 1)).toBe('rrrrrrrrrr');
  });

  it('go first after a long turn, until a turn finds none', async () => {
    expect(await turnsOf(5, 100)).toBe('rr----rrrr');
  });

  it('get only their share if they never end', async () => {
    expect(await turnsOf(Infinity, 4)).toBe('rr---r---r');
  });

  it('delay others for a limited time if turns stay long', async () => {
    expect(await turnsOf(Infinity, 100, 400)).toBe('rr--r--r--');
  });

  it('keep requests in order, and drop those whose clients leave meanwhile', async () => {
    const queue = new AcceptQueue();
    const requests = [0, 1, 2].map(() => ({ socket: { destroyed: false } }));
    const handled: number[] = [];
    queue.pause = Promise.resolve();
    requests.forEach((request, index) => queue.admit(request, () => handled.push(index)));
    requests[1]!.socket.destroyed = true;
    await queue.pause;
    expect(handled).toEqual([0, 2]);
  });
});
