import { Chip } from '../../components/portable';
import type { Delivery } from './queries';

/** The result of an attempt, with the endpoint's HTTP status. */
export function Outcome({ attempt }: { attempt: Delivery['attempts'][number] }) {
  const { status, responseStatus, error } = attempt;
  return (
    <Chip tone={status === 'delivered' ? 'good' : 'bad'} title={error?.message}>
      {responseStatus} {status === 'delivered' ? 'Delivered' : 'Failed'}
    </Chip>
  );
}
