import type { ConsoleHarness } from '../../console/support/index.js';
import { uniqueName } from '../../support/client.js';
import { startCommand } from '../../support/command-line.js';
import { createKafkaTopic } from '../../support/create-kafka-topic.js';
import { foreignKafka } from '../../support/kafka-groups.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import type { ThreeNodes } from '../three-nodes.mjs';

/** Millrace, a browser and three brokers. Each step repeats: brokers learn of a change one by one. */
export class Stage {
  constructor(
    readonly harness: ConsoleHarness,
    readonly nodes: ThreeNodes,
  ) {}

  /** Waits until a route returns at least these fields. */
  readonly expectAt = (path: string, expected: object, client = this.harness.millrace) =>
    untilMatches(() => client.must('GET', path), expected);

  /** Waits until a command succeeds and prints a text. */
  readonly expectOutput = (line: string, pattern: RegExp) => {
    const { installation } = this.harness.millrace;
    const env = {
      MILLRACE_URL: installation.url('GET', ''),
      MILLRACE_API_KEY: installation.adminKey,
    };
    const expected = { code: 0, stdout: expect.stringMatching(pattern) };
    return untilMatches(() => startCommand(line, { env }).ended, expected);
  };

  /** Creates a topic with these replicas for each partition, and adds it to the catalog. */
  async createTopic(replicasOfEach: number[][], minInSync = 2): Promise<string> {
    // The documented permissions of the tests cover no name that begins so.
    const topic = uniqueName('parcels');
    const admin = foreignKafka(this.nodes.addresses).admin();
    const replicaAssignment = replicasOfEach.map((replicas, partition) => ({
      partition,
      replicas,
    }));
    const configEntries = [{ name: 'min.insync.replicas', value: String(minInSync) }];
    await admin.connect();
    await untilPasses(() =>
      createKafkaTopic(admin, { topic, replicaAssignment, configEntries }),
    ).finally(() => admin.disconnect());
    return untilPasses(() => this.harness.millrace.createTopic({}, topic));
  }
}
