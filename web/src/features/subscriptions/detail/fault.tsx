import type { Schemas } from '../../../api/client';
import { TextView } from '../../../components';
import type { About } from '../../labels/labels';
import { Message } from '../../labels/message';

type Fault = Schemas['AttemptFaultView'];
type Props = Pick<Fault, 'code' | 'message'> & { kind?: About; subscription?: string };

/** Each error of a handler has this code, so it adds nothing to the message. */
const HANDLER_FAILED = 'QUEUES.RETURNED';

/** A fault's message. The words of a handler or an operator stay as they are. */
export const FaultText = ({ code, message, kind, subscription }: Props) =>
  code === HANDLER_FAILED || code === 'QUEUES.REJECTED' ? (
    message
  ) : (
    <Message text={message} kind={kind} subscription={subscription} />
  );

/** Why an attempt failed, with the start of the receiver's answer. */
export function FaultView({ fault }: { fault: Fault }) {
  return (
    <>
      <p className="small">
        <FaultText {...fault} />{' '}
        {fault.code !== HANDLER_FAILED && <code className="muted">{fault.code}</code>}
      </p>
      {fault.answer && <TextView label="The receiver's response" text={fault.answer} />}
    </>
  );
}

/** The short form for a table. */
export function FaultCell({ fault }: { fault: Fault }) {
  return (
    <>
      <FaultText {...fault} />{' '}
      {fault.answer && <span className="name-detail mono">{fault.answer}</span>}
    </>
  );
}
