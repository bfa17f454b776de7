import { useQuery } from '@tanstack/react-query';
import { Empty } from '../../components';
import { eventCode } from './example-code';
import { topicQuery, useTopicName } from './queries';

/** The name comes from the URL, and a link must not put a command into the code to copy. */
const SAFE_NAME = /^[\w.-]+$/;

/** Stands for a list without events, and shows the code that publishes one. */
export function NoEvents(props: { title: string; delaySeconds?: number; children: string }) {
  const { delaySeconds, ...empty } = props;
  const topic = useTopicName();
  // The topic's page has asked for the settings, if the key may read them.
  const { data } = useQuery({ ...topicQuery(topic), enabled: false });
  const tenant = data?.requireTenant ? 'acme' : undefined;
  const code = SAFE_NAME.test(topic) ? eventCode(topic, { tenant, delaySeconds }) : undefined;
  return <Empty icon={delaySeconds ? 'clock' : 'send'} code={code} {...empty} />;
}
