import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import {
  Button,
  Dialog,
  Failure,
  Loaded,
  Notice,
  SelectField,
  TextView,
  type Closable,
} from '../../components/portable';
import { formatSeconds } from '../../lib/format';
import { useCatalogue, useEventType } from '../catalogue/queries';
import { ExampleBody } from '../catalogue/type-panel';
import { covers } from '../model/type-patterns';
import { api } from '../session';
import type { Endpoint } from './queries';

const sendTest = (id: string, type: string) =>
  type
    ? api('POST', '/v1/portal/endpoints/{id}/test/{type}', { params: { id, type } })
    : api('POST', '/v1/portal/endpoints/{id}/test', { params: { id } });

function Example({ type }: { type: string }) {
  return (
    <Loaded query={useEventType(type)} what="the example">
      {({ examples }) => <ExampleBody label="Example" type={type} data={examples[0]} />}
    </Loaded>
  );
}

function Result({ responseStatus, durationMs, error }: Awaited<ReturnType<typeof sendTest>>) {
  if (!error)
    return (
      <Notice tone="good" title="The test succeeded.">
        Your endpoint answered {responseStatus} in {formatSeconds(durationMs / 1000)}.
      </Notice>
    );
  return (
    <>
      <Notice tone="bad" title="The test failed.">
        {error.message} {responseStatus !== null && `Its status was ${responseStatus}.`}
      </Notice>
      {error.responseBody && <TextView label="Response body" text={error.responseBody} />}
    </>
  );
}

/** Sends a ping or the example of an event type, and shows the endpoint's answer. */
export function TestDialog({ endpoint, onClose }: Closable & { endpoint: Endpoint }) {
  const { id, limited, eventTypes } = endpoint;
  const types = (useCatalogue().data?.data ?? [])
    .filter((each) => !limited && each.hasExample)
    .map(({ type }) => type)
    .filter((type) => eventTypes?.some((choice) => covers(choice, type)) ?? true);
  const [type = types[0] ?? '', setType] = useState<string>();
  const test = useMutation({ mutationFn: () => sendTest(id, type) });
  return (
    <Dialog wide title="Send a test event" onClose={onClose}>
      <SelectField
        label="Event type"
        hint="A test is signed like a real event. It is not retried, and not listed as a delivery."
        options={{ ...Object.fromEntries(types.map((name) => [name, name])), '': 'A simple ping' }}
        value={type}
        onChange={(name) => {
          setType(name);
          test.reset();
        }}
      />
      {type && !test.data && <Example type={type} />}
      {test.data && <Result {...test.data} />}
      <Failure error={test.error} />
      <div className="dialog-actions">
        <Button onClick={onClose}>Done</Button>
        <Button variant="primary" icon="send" busy={test.isPending} onClick={() => test.mutate()}>
          {test.data ? 'Send again' : 'Send'}
        </Button>
      </div>
    </Dialog>
  );
}
