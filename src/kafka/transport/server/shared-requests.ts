import type { RequestContract } from '#kafka/contracts/contract.js';
import type { ModuleName } from '#model/module-names.js';
import { ContractUnknown, ModuleOverloaded } from '../transport.errors.js';
import { headerNames } from '../wire/headers.js';
import type { MessageSigner } from '../wire/message-signer.js';
import type { ConsumedRecord } from './consumed-record.js';
import type { WorkerRules, Sharing } from './partition-worker.js';
import { replyUntil, type RequestProcessor, type RequestRoute } from './request-processor.js';

const REQUESTS_AT_ONCE = 16;
/** An error costs only its reply, so a flood is refused as fast as Kafka takes the replies. */
const ERRORS_AT_ONCE = 256;
const ANYTHING = {};

/** How many requests of a contract are handled at once in a partition. */
export const concurrencyOf = (contract: RequestContract<unknown, unknown>): number =>
  contract.concurrency ?? REQUESTS_AT_ONCE;

/**
 * The internal requests of a module, which share one topic. A header names each one's contract. The
 * signature covers that name, and is checked before any other error is replied.
 */
export class SharedRequests implements Sharing {
  readonly rules: WorkerRules = { concurrency: ERRORS_AT_ONCE, sharing: this };
  private readonly routes = new Map<string, RequestRoute>();

  constructor(
    private readonly module: ModuleName,
    private readonly processor: Pick<RequestProcessor, 'process'>,
    private readonly signer: MessageSigner,
  ) {}

  get contracts(): readonly RequestContract<unknown, unknown>[] {
    return [...this.routes.values()].map(({ contract }) => contract);
  }

  add(route: RequestRoute): void {
    this.routes.set(route.contract.name, route);
  }

  /** Late requests wait in no contract's queue: after an outage they would crowd out new ones. */
  contractOf(record: ConsumedRecord): ReturnType<Sharing['contractOf']> {
    const contract = this.routes.get(nameIn(record))?.contract;
    if (contract === undefined || replyUntil(record) <= Date.now()) return undefined;
    return { name: contract.name, concurrency: concurrencyOf(contract) };
  }

  /** Executes a request and replies. Never rejects. */
  handle(record: ConsumedRecord): Promise<void> {
    const name = nameIn(record);
    const route = this.routes.get(name);
    return route === undefined
      ? this.fail(record, new ContractUnknown(this.module, name))
      : this.processor.process(route, record);
  }

  refuse(record: ConsumedRecord): Promise<void> {
    return this.fail(record, new ModuleOverloaded(this.module, nameIn(record)));
  }

  /** Logs and metrics repeat the name, so a stranger must not choose it. */
  private trustedNameIn(record: ConsumedRecord): string {
    const name = nameIn(record);
    const isTrusted = this.routes.has(name) || this.signer.isSignedRequest(name, record);
    return isTrusted ? name : `${this.module}.requests`;
  }

  private fail(record: ConsumedRecord, error: Error): Promise<void> {
    const contract: RequestContract<unknown, unknown> = {
      kind: 'request',
      name: this.trustedNameIn(record),
      owner: this.module,
      access: 'internal',
      description: 'A request that is not executed.',
      schema: ANYTHING,
      replySchema: ANYTHING,
    };
    return this.processor.process({ contract, handler: () => Promise.reject(error) }, record);
  }
}

const nameIn = ({ headers }: ConsumedRecord): string => headers[headerNames.contract] ?? '';
