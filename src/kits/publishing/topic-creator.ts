/** Creates a topic at its first event. Only `millrace dev` provides it. */
export abstract class TopicCreator {
  /** Never rejects. If the topic cannot be created, this logs why, and the topic stays missing. */
  abstract ensure(name: string): Promise<void>;
}
