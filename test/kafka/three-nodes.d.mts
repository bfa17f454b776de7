import type { ChildProcess } from 'node:child_process';

/** An Apache Kafka of the nodes 1, 2 and 3. */
export class ThreeNodes {
  /** Clients may do everything here. */
  readonly addresses: readonly string[];
  /** `saslUser` can log in here with PLAIN, and has no permissions at first. */
  readonly saslAddresses: readonly string[];
  /**
   * Starts the processes, but does not wait until they serve.
   * @param advertise returns the port at which clients reach a SASL listener, such as a proxy's
   */
  start(advertise?: (port: number) => Promise<number>): Promise<void>;
  /** Starts a node that has ended, with its data. */
  startNode(id: number): void;
  processOf(id: number): ChildProcess;
  signal(id: number, signal: NodeJS.Signals): void;
  /** Runs a class of Kafka's jars, at most until `stop`. */
  java(...args: string[]): ChildProcess;
  /** Kills all processes, and deletes their data. */
  stop(): Promise<void>;
}
