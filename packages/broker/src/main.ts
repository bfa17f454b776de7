import { readFileSync } from 'node:fs';
import { InvalidSetting } from './check-settings.js';
import { parseCommandLine, UnusableCommandLine, USAGE } from './command-line.js';
import { DataDirectoryLost } from './directory-lock.js';
import { NotAuthenticated, UnusableUsersFile } from './security/security.errors.js';
import { ConnectionFailures } from './server/connection-failures.js';
import { ListenerUnavailable } from './server/server.js';
import { serveSnapshots } from './snapshots/serve-snapshots.js';
import { startBroker } from './start-broker.js';

const PACKAGE = new URL('../package.json', import.meta.url);
const SIGNALS = ['SIGTERM', 'SIGINT'] as const;

/** Runs a broker until SIGTERM, SIGINT, or the end of the parent process, which IPC reports. */
async function main(): Promise<void> {
  ignoreOutputErrors();
  // A small copy that stays keeps its whole pool in memory. Node's default is 64 KiB.
  Buffer.poolSize = 8 * 1024;
  const commandLine = parseCommandLine(process.argv.slice(2));
  if (commandLine === 'help') return print(USAGE);
  if (commandLine === 'version') return print(`${versionOf(readFileSync(PACKAGE, 'utf8'))}\n`);
  const { ignoresSignals, snapshots, ...options } = commandLine;
  if (ignoresSignals) ignoreSignals();
  // Otherwise, a start that never completes would end with exit code 0 and no message.
  const stuck = (): never => fail(new Error('The start waits for something that never happens.'));
  process.once('beforeExit', stuck);
  const connections = new ConnectionFailures(printError);
  const broker = await startBroker({
    ...options,
    onFailure,
    onLimit,
    onConnectionFailure: (error, clientHost) => {
      connections.report(error, clientHost);
      if (error instanceof NotAuthenticated) reportMissingLogin();
    },
  });
  const report = (error: unknown): void => printError(`Snapshots: ${String(error)}`);
  const endSnapshots = snapshots ? await serveSnapshots(broker.dataDir, report) : undefined;
  process.off('beforeExit', stuck);
  let stopping = false;
  const stop = (): void => {
    if (stopping) return;
    stopping = true;
    endSnapshots?.();
    broker.stop().then(
      () => process.exit(0),
      (error: unknown) => fail(error),
    );
  };
  // Not once: a second signal, such as one to the whole process group, would interrupt the stop.
  if (!ignoresSignals) for (const signal of SIGNALS) process.on(signal, stop);
  process.on('disconnect', stop);
  // Only now, because whoever reads this line may stop the broker at once.
  const { host, port, leaderEpoch } = broker;
  const listening = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  print(`${JSON.stringify({ listening, port, leaderEpoch })}\n`);
  // If the parent has ended already, sending fails, and no 'disconnect' follows.
  const sent = (error: Error | null): void => (error ? stop() : undefined);
  process.send?.({ port }, undefined, undefined, sent);
}

function onFailure(error: unknown): void {
  // Exit at once: more writes would damage the data of the other broker.
  if (error instanceof DataDirectoryLost) fail(error);
  printError(String(error));
  // Only a person can mend these, so the parent may tell one. If it has ended, the line must do.
  if (error instanceof ListenerUnavailable || error instanceof UnusableUsersFile)
    process.send?.({ listenerFailure: error.message }, undefined, undefined, () => undefined);
}

let hasReportedMissingLogin = false;

/** The client only sees a closed connection, so the parent may tell a person why. */
function reportMissingLogin(): void {
  if (hasReportedMissingLogin) return;
  hasReportedMissingLogin = true;
  process.send?.({ missingLogin: true }, undefined, undefined, () => undefined);
}

function onLimit(message: string): void {
  printError(message);
  // People watch the parent's log, not this one. If the parent has ended, the line must do.
  process.send?.({ limit: message }, undefined, undefined, () => undefined);
}

function ignoreSignals(): void {
  if (process.send === undefined)
    throw new UnusableCommandLine('--ignore-signals needs a parent with an IPC channel');
  for (const signal of SIGNALS) process.on(signal, () => undefined);
}

/** A reader that has ended, or a full disk for the output, must not stop the broker. */
function ignoreOutputErrors(): void {
  for (const output of [process.stdout, process.stderr]) output.on('error', () => undefined);
}

const versionOf = (manifest: string): string =>
  (JSON.parse(manifest) as { readonly version: string }).version;

function print(text: string): void {
  process.stdout.write(text);
}

function printError(line: string): void {
  process.stderr.write(`${line}\n`);
}

function fail(error: unknown): never {
  const message = error instanceof Error ? error.message : String(error);
  const isMisused = error instanceof UnusableCommandLine || error instanceof InvalidSetting;
  process.stderr.write(`${message}\n${isMisused ? USAGE : ''}`);
  process.exit(1);
}

main().catch(fail);
