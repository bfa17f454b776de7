import { ErrorCode, errorName } from '@millrace/kafka-protocol/error-codes.js';
import type { ApiGrammar } from '@millrace/kafka-protocol/grammar/api-grammar.js';
import type { Decoded, Encodable, Fields } from '@millrace/kafka-protocol/grammar/field.js';
import {
  versionRange,
  type VersionNotation,
} from '@millrace/kafka-protocol/grammar/version-range.js';
import type { BrokerInfo, Observed, Omission } from '#model/log/cluster-info.js';
import type { Purpose } from '../cluster/cluster.js';
import { LogUnavailable } from '../log.errors.js';
import type { BrokerLine } from './broker-line.js';

type Part = Omission['part'];

/** An API, the versions that return the needed fields, and the part that depends on it. */
export interface Question<Req extends Fields, Res extends Fields> {
  readonly part: Part;
  readonly api: ApiGrammar<Req, Res>;
  readonly versions: VersionNotation;
}

const SUBJECTS: Readonly<Record<Part, string>> = {
  brokers: 'Brokers that are down may be missing.',
  configs: 'The setting min.insync.replicas is unknown for some topics.',
  quorum: 'The quorum is unknown.',
  disks: 'Disk use is incomplete.',
  groups: 'Groups may be missing.',
  members: 'The members of some groups are unknown.',
  lag: 'The lag of some groups is incomplete.',
};

const FORBIDDEN: ReadonlyMap<number, string> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'the topics'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'the groups'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'the cluster'],
]);

/** The ids of the brokers that Kafka lists as running. */
export const runningOf = (brokers: readonly BrokerInfo[]): number[] =>
  brokers.filter(({ state }) => state !== 'down').map(({ id }) => id);

/** A broker for a question that each of them can answer. */
export const anyOf = (brokers: readonly BrokerInfo[]): number =>
  (brokers.find(({ state }) => state === 'up') ?? brokers[0])?.id ?? -1;

/** One round of questions to brokers. A failure becomes an omission, and the round continues. */
export class Survey {
  private readonly observedAt = new Date().toISOString();
  private readonly omissions = new Map<string, Omission>();

  constructor(
    private readonly line: Pick<BrokerLine, 'newestVersion' | 'send'>,
    private readonly purpose: Purpose,
  ) {}

  /** The start of the round, and each of its omissions once. */
  get observed(): Observed {
    return { observedAt: this.observedAt, omissions: [...this.omissions.values()] };
  }

  /** Whether a broker that is up knows an API. */
  supports(broker: number, api: Pick<ApiGrammar, 'key' | 'name'>): boolean {
    return this.line.newestVersion(broker, api) >= 0;
  }

  /** Asks in the newest version that both sides know. @returns undefined after an omission */
  async ask<Req extends Fields, Res extends Fields>(
    broker: number,
    { part, api, versions }: Question<Req, Res>,
    request: Encodable<Req>,
  ): Promise<Decoded<Res> | undefined> {
    const { from, to } = versionRange(versions);
    try {
      const version = Math.min(to, this.line.newestVersion(broker, api));
      if (version >= from)
        return await this.line.send(broker, this.purpose, [api, version], request);
      this.omit(part, 'unsupported', `This Kafka does not support ${api.name} ${versions}.`);
    } catch (error) {
      if (!(error instanceof LogUnavailable)) throw error;
      this.omit(part, 'unavailable', `Millrace asked broker ${broker}. ${error.message}`);
    }
    return undefined;
  }

  /** Whether a response, or an item of it, is a success. An error becomes an omission. */
  accepts(part: Part, { errorCode }: { readonly errorCode: number }): boolean {
    if (errorCode === ErrorCode.NONE) return true;
    const resource = FORBIDDEN.get(errorCode);
    if (resource === undefined) {
      const reason = errorCode === ErrorCode.UNSUPPORTED_VERSION ? 'unsupported' : 'unavailable';
      this.omit(part, reason, `Kafka returned ${errorName(errorCode)}.`);
    } else {
      const operation = part === 'configs' ? 'DescribeConfigs' : 'Describe';
      this.omit(part, 'forbidden', `Millrace's Kafka user needs ${operation} on ${resource}.`);
    }
    return false;
  }

  /** Records an omission. @param cause one or more sentences */
  omit(part: Part, reason: Omission['reason'], cause: string): void {
    const detail = `${SUBJECTS[part]} ${cause}`;
    this.omissions.set(detail, { part, reason, detail });
  }
}
