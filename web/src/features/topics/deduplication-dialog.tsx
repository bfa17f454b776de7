import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { ConfirmRequest, TextField, type Closable } from '../../components';

/** Changes how long a topic drops the repeats of an event. */
export function DeduplicationDialog({
  topic,
  onClose,
}: Closable & { topic: Schemas['TopicView'] }) {
  const [seconds, setSeconds] = useState(String(topic.deduplicationSeconds));
  const send = () =>
    api('PUT', '/v1/topics/{topic}', {
      params: { topic: topic.name },
      // Without it, PUT would create a topic again that someone has deleted.
      headers: { 'if-match': '*' },
      body: { deduplicationSeconds: Number(seconds) },
    });
  return (
    <ConfirmRequest
      title="Drop duplicates"
      action="Save"
      send={send}
      changes="topic"
      onClose={onClose}
    >
      <p>
        Within the window, Millrace stores an event with the same tenant, source and id once.
        Publishing to this topic then needs Postgres.
      </p>
      <TextField
        label="Window in seconds"
        type="number"
        required
        min={0}
        hint="0 turns it off. A day is 86400, and the most is a week: 604800."
        value={seconds}
        onChange={setSeconds}
      />
    </ConfirmRequest>
  );
}
