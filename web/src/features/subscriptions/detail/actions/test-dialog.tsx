import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import { Confirm, confirming, JsonEditor, Notice, type Closable } from '../../../../components';
import { formatSeconds } from '../../../../lib/format';
import { readJson } from '../../../../lib/json';
import { FaultView } from '../fault';
import { useSubscription } from '../use-subscription';

const SAMPLE = JSON.stringify({ type: 'millrace.test', data: { hello: 'world' } }, null, 2);
/** How much longer than Millrace the browser waits for the receiver. */
const MARGIN_SECONDS = 30;

function Result({ delivered, status, durationMs, error }: Schemas['TestDeliveryView']) {
  const duration = formatSeconds(durationMs / 1000);
  return delivered ? (
    <Notice tone="good" title="The receiver accepted the test.">
      It answered {status} after {duration}.
    </Notice>
  ) : (
    <Notice tone="bad" title={`The test failed after ${duration}.`}>
      {error && <FaultView fault={error} />}
    </Notice>
  );
}

/** Sends one event to a webhook's endpoint, and shows the result. */
export function TestDialog({ onClose }: Closable) {
  const { id, webhook } = useSubscription();
  const [text, setText] = useState(SAMPLE);
  const { value, error } = readJson(text);
  const send = useMutation({
    mutationFn: () =>
      api('POST', '/v1/subscriptions/{id}/test', {
        params: { id },
        body: { event: value as Schemas['TestBody']['event'] },
        timeoutMs: (webhook!.timeoutSeconds + MARGIN_SECONDS) * 1000,
      }),
  });
  return (
    <Confirm
      title="Send a test"
      action="Send"
      disabled={error !== undefined}
      {...confirming(send)}
      onClose={onClose}
    >
      <p>
        Millrace sends one signed request to <code>{webhook!.url}</code>. It does not store or retry
        the event.
      </p>
      <JsonEditor
        label="Event"
        hint="A CloudEvent. Millrace adds missing attributes."
        rows={6}
        value={text}
        onChange={(typed) => {
          setText(typed);
          if (send.isSuccess) send.reset();
        }}
      />
      {send.data && <Result {...send.data} />}
    </Confirm>
  );
}
