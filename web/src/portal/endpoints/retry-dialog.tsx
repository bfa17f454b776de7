import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import {
  Button,
  Confirm,
  confirming,
  Dialog,
  SelectField,
  TextField,
  type Closable,
} from '../../components/portable';
import { fromLocalInput } from '../../lib/format';
import { expectAttempts } from '../deliveries/queries';
import { api } from '../session';
import type { Endpoint } from './queries';
import { countOfEvents, isStopped } from './status';

const HOUR_MS = 3_600_000;
/** By their hours. */
const PERIODS = {
  1: '1 hour ago',
  24: '24 hours ago',
  72: '3 days ago',
  168: '7 days ago',
  720: '30 days ago',
  other: 'Another time',
};

/** Sends all events again that have failed since a time. */
export function RetryDialog({ endpoint, onClose }: Closable & { endpoint: Endpoint }) {
  const [period, setPeriod] = useState('24');
  const [time, setTime] = useState('');
  const recover = useMutation({
    mutationFn() {
      const since =
        period === 'other'
          ? (fromLocalInput(time) ?? time)
          : new Date(Date.now() - Number(period) * HOUR_MS).toISOString();
      const params = { id: endpoint.id };
      return api('POST', '/v1/portal/endpoints/{id}/retry', { params, body: { since } });
    },
    onSuccess: expectAttempts,
  });
  const edit = (set: (value: string) => void) => (value: string) => {
    set(value);
    if (!recover.isPending) recover.reset();
  };
  const sending = recover.data;
  if (sending && (sending.events > 0 || !sending.isExact))
    return (
      <Dialog title="The retry has started" onClose={onClose}>
        <p>
          {countOfEvents(sending, 'event')} will be sent
          {isStopped(endpoint) && ' when the endpoint is active'}.
        </p>
        <div className="dialog-actions">
          <Button variant="primary" onClick={onClose}>
            Done
          </Button>
        </div>
      </Dialog>
    );
  return (
    <Confirm title="Retry failed events" action="Retry" {...confirming(recover)} onClose={onClose}>
      <p>
        Events that have used up their retries since this time are sent again. All waiting events
        are sent immediately.
      </p>
      <SelectField
        label="Failed since"
        options={PERIODS}
        value={period}
        onChange={edit(setPeriod)}
      />
      {period === 'other' && (
        // The browser's own field, because DateTimeField would take a fifth of the portal's size.
        <TextField
          label="Date and time"
          hint="In your time zone."
          type="datetime-local"
          required
          value={time}
          onChange={edit(setTime)}
        />
      )}
      <output className="muted">{sending && 'There was nothing to retry.'}</output>
    </Confirm>
  );
}
