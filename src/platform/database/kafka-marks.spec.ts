import type { KafkaSettings } from '#lib/config/kafka.config.js';
import { requireAbandoned } from './kafka-marks.js';

function refusalOf(isSameTopic: boolean, more: Partial<KafkaSettings> = {}): string | undefined {
  const kafka = { brokers: ['kafka:9092'], prefix: 'millrace.', ssl: false, ...more };
  try {
    requireAbandoned({ modules: ['queues'], isSameTopic }, 'topic-id', kafka);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

describe('the refusal of a Kafka', () => {
  it('recommends declaring a restore only if the topic is the same', () => {
    expect(refusalOf(true)).toContain('declare that with MILLRACE_KAFKA_RESTORED');
    expect(refusalOf(false)).not.toContain('MILLRACE_KAFKA_RESTORED');
  });

  it('names the page on mirrors only for another Kafka', () => {
    expect(refusalOf(false)).toContain(
      'docs/reference/recovery.md#move-to-a-mirror-with-mirrormaker-2',
    );
    expect(refusalOf(true)).not.toContain('mirror');
  });

  it('says why a declared restore has not helped', () => {
    const declared = { declaredRestore: 'monday' };
    expect(refusalOf(false, declared)).toMatch(/RESTORED does not help: .* has another id/);
    expect(refusalOf(true, declared)).toMatch(/belongs to an earlier restore.* set a new name/);
  });

  it.each([true, false])('shows a code that ends it (same topic: %s)', (isSameTopic) => {
    const [, abandoned] = /MILLRACE_ABANDON_KAFKA=(\w+)/.exec(refusalOf(isSameTopic)!)!;
    expect(refusalOf(isSameTopic, { abandoned })).toBeUndefined();
  });
});
