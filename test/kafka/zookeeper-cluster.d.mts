/** ZooKeeper, and brokers of Apache Kafka with the ids 1, 2, … */
export class ZooKeeperCluster {
  /** In the order of the ids. */
  readonly addresses: readonly string[];
  /** Waits until the brokers listen. @param settings of each broker, as `name=value` */
  start(version: string, count: number, settings?: readonly string[]): Promise<void>;
  /** Starts a killed broker with its data. ZooKeeper must have noticed its end. */
  startNode(id: number): Promise<void>;
  kill(id: number): Promise<void>;
  /** Kills all processes, and deletes their data. */
  stop(): Promise<void>;
}
