import type { ApiGrammar } from '@millrace/kafka-protocol/grammar/api-grammar.js';
import type { Decoded, Encodable, Fields } from '@millrace/kafka-protocol/grammar/field.js';
import { askVersions, type ApiVersions } from '../cluster/api-versions.js';
import type { Cluster, Purpose } from '../cluster/cluster.js';
import { LogUnavailable } from '../log.errors.js';
import type { ApiVersion } from '../network/broker-connection.js';

/** How long a broker may take to accept a connection, and for one response. */
export const RESPONSE_TIMEOUT_MS = 3_000;

/** Sends requests to single brokers, and remembers which of them respond, and in which versions. */
export class BrokerLine {
  private readonly versions = new Map<number, ApiVersions>();

  constructor(private readonly cluster: Cluster) {}

  /** Whether a broker responds. If not, requests to it fail at once until the next probe. */
  async probe(broker: number): Promise<boolean> {
    try {
      const connection = this.cluster.connection(broker, 'ask');
      this.versions.set(broker, await askVersions(connection, RESPONSE_TIMEOUT_MS));
      return true;
    } catch (error) {
      if (!(error instanceof LogUnavailable)) throw error;
      this.versions.delete(broker);
      return false;
    }
  }

  /**
   * The newest version of an API that a broker supports; -1 for none.
   * @throws LogUnavailable if the broker failed its last probe
   */
  newestVersion(broker: number, { key }: Pick<ApiGrammar, 'key'>): number {
    const versions = this.versions.get(broker);
    if (versions === undefined) throw new LogUnavailable('It is unreachable.');
    return versions.get(key)?.newest ?? -1;
  }

  /** Sends a request once. @throws LogUnavailable */
  send<Req extends Fields, Res extends Fields>(
    broker: number,
    purpose: Purpose,
    api: ApiVersion<Req, Res>,
    request: Encodable<Req>,
  ): Promise<Decoded<Res>> {
    return this.cluster.connection(broker, purpose).send(api, request, RESPONSE_TIMEOUT_MS);
  }
}
