import type { EventLog } from '#kafka/client/event-log.js';
import { LogRequestInvalid } from '#kafka/client/log.errors.js';
import { newTopicSettings } from '../domain/topic-change.js';
import type { Topic } from '../domain/topic.js';
import { KafkaTopics } from './kafka-topics.js';

/** A cluster whose policy forbids the configs with this prefix. */
function forbidding(prefix: string) {
  const stored: Record<string, string> = {};
  const setTopicConfigs = async (_: string, configs: Record<string, string>) => {
    if (Object.keys(configs).some((key) => key.startsWith(prefix)))
      throw new LogRequestInvalid('The policy forbids it.');
    Object.assign(stored, configs);
  };
  const createTopic = ({ configs }: { configs: Record<string, string> }) =>
    setTopicConfigs('t', configs);
  const log = {
    admin: { setTopicConfigs, createTopic, validateTopic: createTopic },
  } as unknown as EventLog;
  return { topics: new KafkaTopics(log), stored };
}

describe('a cluster with a policy for configs', () => {
  const change = { configs: { 'retention.ms': '5000', 'segment.ms': '10000' } };

  it('gets topics and their retention without the segments that it forbids', async () => {
    const { topics, stored } = forbidding('segment.');
    await topics.make({ name: 't', ...newTopicSettings({ retentionSeconds: 60 }) } as Topic);
    expect(stored['retention.ms']).toBe('60000');
    await topics.change('t', change);
    expect(stored['retention.ms']).toBe('5000');
  });

  it('still refuses what the caller has asked for', async () => {
    await expect(forbidding('retention.').topics.change('t', change)).rejects.toThrow('forbids');
  });
});
