import type { KafkaRestore, MovedPartition } from '#lib/config/kafka.config.js';
import { wireIdOf } from '../protocol/fetch.js';
import { EpochShifts } from './epoch-shifts.js';

/**
 * Translates topic ids and leader epochs, so that stored positions outlast a restore of Kafka
 * (ADR 136) and a move to another one (docs/design/kafka-client.md#a-log-that-has-moved). Users of
 * the client see a moved topic's former id. An id keeps its form, with or without dashes.
 */
export class LogHistory {
  /** Nothing needs translating. */
  readonly isEmpty: boolean;
  private readonly formerIds = new Map<string, string>();
  private readonly kafkaIds = new Map<string, string>();
  private readonly partitions = new Map<string, MovedPartition>();

  /** @param restores oldest first */
  constructor(
    private readonly restores: readonly KafkaRestore[] = [],
    moved: readonly MovedPartition[] = [],
  ) {
    this.isEmpty = restores.length === 0 && moved.length === 0;
    for (const each of moved) {
      const { topicId, formerId, partition } = each;
      this.formerIds.set(topicId, formerId).set(wireIdOf(topicId), wireIdOf(formerId));
      this.kafkaIds.set(formerId, topicId).set(wireIdOf(formerId), wireIdOf(topicId));
      this.partitions.set(`${wireIdOf(topicId)}/${partition}`, each);
    }
  }

  idFromKafka(topicId: string): string {
    return this.formerIds.get(topicId) ?? topicId;
  }

  idToKafka(topicId: string): string {
    return this.kafkaIds.get(topicId) ?? topicId;
  }

  /** @param topicId Kafka's id, or the former one */
  epochs(topicId: string, partition: number): EpochShifts {
    const id = wireIdOf(this.idToKafka(topicId));
    return new EpochShifts(this.restores, id, partition, this.partitions.get(`${id}/${partition}`));
  }
}
