/** Nest's Kafka client in tests, and a test of each public command through it. */
import type { MillraceError } from '@millrace/client';
import type { CommandName, MillraceKafka } from '@millrace/nest/kafka';
import { lastValueFrom, type Observable } from 'rxjs';

import { publicCommands } from '#kafka/contracts/index.js';
import type { MillraceClient } from '../../support/client.js';
import { commandCases, type CommandCase } from './command-cases.js';
import { NestServices, type Send } from './nest-kafka.js';

const commandNames = publicCommands.map(({ name }) => name);

/** Sends commands through a client of the package. */
export const sendWith =
  (client: MillraceKafka): Send =>
  (command, request) =>
    lastValueFrom(client.send(command, request));

/** The error of a command; undefined if it succeeds. */
export const failureOf = (sent: Observable<unknown>) =>
  lastValueFrom(sent).then(
    () => undefined,
    (error: MillraceError) => error,
  );

/** Gives each test, or with `afterAll` all of them, services that stop at the end. */
export function useServices(rest: () => MillraceClient, after = afterEach): () => NestServices {
  let services: NestServices | undefined;
  after(() => services?.stop());
  return () => (services ??= new NestServices(rest().installation));
}

type Client = [name: string, connect: (services: NestServices) => Promise<Send>];
export const withOptions: Client = [
  "with the package's options",
  async (services) => sendWith(await services.connect()),
];
export const plain: Client = [
  'without the package',
  (services) => services.connectWithoutPackage(),
];

/** Nest's client sends every public command. */
export function testEveryCommand(rest: () => MillraceClient, clients: readonly Client[]): void {
  describe.each(clients)("from Nest's client %s", (_name, connect) => {
    const services = useServices(rest, afterAll);
    let send: Send;
    beforeAll(async () => {
      send = await connect(services());
    });

    // A command without a case fails here.
    it.each(commandNames)('%s', async (name) => {
      expect.hasAssertions();
      const run = commandCases[name as CommandName] as CommandCase<CommandName>;
      await run((request) => send(name, request) as Promise<never>, rest());
    });
  });
}
