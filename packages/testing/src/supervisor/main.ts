/**
 * The supervisor: a process between a test and its Millrace. It outlives a killed runner to clean
 * up, and its timers and `fetch` are real whatever the test has replaced.
 */
import { format } from 'node:util';

import type { Addresses, StartOptions, WaitOptions } from '../options.js';
import { Content } from './content.js';
import { createDatabase } from './databases.js';
import { define, readDefinitions } from './definitions.js';
import { Installation } from './installation.js';
import { Progress } from './progress.js';
import { ResetProxy } from './reset-proxy.js';
import { requireSettable } from './server.js';
import { keepLocal, redirect, secretsFor } from './webhooks.js';

let installation: Installation | undefined;
let content: Content;
let proxy: ResetProxy;
const databases: string[] = [];

const commands = {
  async start({ definitions: given, env, ...others }: StartOptions): Promise<Addresses> {
    const [unknown] = Object.keys(others);
    if (unknown) throw new Error(`There is no option "${unknown}". Use "definitions" or "env".`);
    requireSettable(env);
    installation = new Installation();
    const [addresses, definitions] = await Promise.all([
      installation.start(env, fail),
      readDefinitions(given),
    ]);
    keepLocal(definitions, env);
    proxy = new ResetProxy(addresses.url);
    content = new Content(addresses, definitions, proxy);
    await define(content.session(), definitions);
    return { ...addresses, url: await proxy.listen() };
  },
  reset: (): Promise<void> => content.reset(),
  async idle(options: WaitOptions): Promise<void> {
    await new Progress(content.session(), proxy, databases, options).idle();
    await content.adoptTopics();
  },
  async makeDue(options: WaitOptions): Promise<void> {
    await new Progress(content.session(), proxy, databases, options).makeDue();
    await content.adoptTopics();
  },
  redirect: (webhook: string, url: string) => redirect(content, webhook, url),
  secretsFor: (url: string) => secretsFor(content.session(), url),
  async createDatabase(): Promise<string> {
    databases.push(await createDatabase(installation!.folder));
    return databases.at(-1)!;
  },
};

/** The supervisor's commands. Arguments and results travel as JSON. */
export type Commands = typeof commands;

/** The outcome of a command. */
export interface Answer {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: string;
}

async function stop(): Promise<void> {
  await installation?.stop();
  process.exit();
}

/** The test's process shows this output. */
function fail(reason: unknown): void {
  process.stderr.write(format(reason));
  void stop();
}

/** Only a closed channel fails, and then the supervisor stops. */
const answer = (outcome: Answer) => process.send!(outcome, () => {});

process.on('message', (message: 'stop' | { id: number; name: keyof Commands; args: [] }) => {
  if (message === 'stop') return void stop();
  const { id, name, args } = message;
  (commands[name] as () => Promise<unknown>)(...args).then(
    (result) => answer({ id, result }),
    (error: Error) => answer({ id, error: error.message }),
  );
});
for (const event of ['disconnect', 'SIGINT', 'SIGTERM']) process.on(event, () => void stop());
// After a kill of the runner, nobody reads this output.
process.stderr.on('error', () => {});
process.once('uncaughtException', fail);
if (!process.connected) void stop();
