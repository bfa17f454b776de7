import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';

import { TaskRunner } from '#lib/async/task-runner.js';
import { peerName } from '#lib/net/silent-peers.js';
import { UnresponsiveClients } from './unresponsive-clients.js';

class FakeSocket extends EventEmitter {
  destroyed = false;
  localPort: number | undefined = 80;
  readonly remoteAddress = '10.0.0.1';

  constructor(readonly remotePort: number) {
    super();
  }
  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

/** Watches two clients. Each check sets the time in seconds, and which clients do not respond. */
function watching() {
  let now = 0;
  let silent: readonly FakeSocket[] = [];
  const ports: number[] = [];
  const tasks = new TaskRunner();
  const clients = new UnresponsiveClients(
    async (localPort) => {
      ports.push(localPort);
      return new Set(silent.map((each) => peerName(each.remoteAddress, each.remotePort)));
    },
    { monotonicMs: () => now * 1_000, now: () => new Date() },
    tasks,
  );
  const [one, other] = [new FakeSocket(1), new FakeSocket(2)];
  for (const socket of [one, other]) clients.watch(socket as unknown as Socket);
  const check = async (at: number, ...unanswering: readonly FakeSocket[]): Promise<void> => {
    now = at;
    silent = unanswering;
    await clients.check();
  };
  return { tasks, one, other, check, ports };
}

describe('clients that disappear', () => {
  it('are disconnected if they do not respond for long, and only they', async () => {
    const { tasks, one, other, check } = watching();
    await check(0, one);
    await check(10, one);
    expect(one.destroyed).toBe(false);
    await check(20, one, other);
    expect([one.destroyed, other.destroyed]).toEqual([true, false]);
    await tasks.stop();
  });

  it('stay connected if they respond in between', async () => {
    const { tasks, one, check } = watching();
    await check(0, one);
    await check(10);
    await check(20, one);
    await check(30, one);
    expect(one.destroyed).toBe(false);
    await tasks.stop();
  });

  it('are ignored once their connection is destroyed, even before its `close` event', async () => {
    const { tasks, one, other, check, ports } = watching();
    for (const socket of [one, other]) socket.localPort = undefined;
    await check(0);
    expect(ports).toEqual([]);
    await tasks.stop();
  });
});
