import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import {
  Confirm,
  JsonEditor,
  SelectField,
  DateTimeField,
  type Closable,
} from '../../../../components';
import { fromLocalInput, toLocalInput } from '../../../../lib/format';
import { readJson } from '../../../../lib/json';
import { useSubscription } from '../use-subscription';
import { SeekPreview } from './seek-preview';
import { usePreview } from './use-preview';

type Preview = Schemas['SeekPreviewView'];
type Draft = Record<'position' | 'time' | 'offsets', string> & { topic?: string };

const HOUR_MS = 3_600_000;

function targetOf(draft: Draft): Schemas['SeekBody']['to'] {
  if (draft.position === 'earliest' || draft.position === 'latest') return draft.position;
  const time = fromLocalInput(draft.time);
  if (draft.position === 'time') return time ? { time } : undefined;
  const offsets = readJson(draft.offsets).value as Record<string, number> | undefined;
  return offsets && { offsets };
}

function TargetFields({ draft, change }: { draft: Draft; change: (part: Partial<Draft>) => void }) {
  return (
    <>
      <SelectField
        label="Continue at"
        value={draft.position}
        onChange={(position) => change({ position })}
        options={{
          time: 'A time',
          earliest: 'The oldest event',
          latest: 'The end of the topic',
          offsets: 'Offsets',
        }}
      />
      {draft.position === 'time' && (
        <DateTimeField
          label="Time"
          hint="In your time zone."
          value={draft.time}
          onChange={(time) => change({ time })}
        />
      )}
      {draft.position === 'offsets' && (
        <JsonEditor
          label="Offsets by partition"
          hint='Such as {"0": 41}. Other partitions stay where they are.'
          rows={2}
          value={draft.offsets}
          onChange={(offsets) => change({ offsets })}
        />
      )}
    </>
  );
}

/** Shows where a seek leads, and then moves the subscription to exactly those offsets. */
export function SeekDialog({ onClose }: Closable) {
  const { id, currentTopics = [] } = useSubscription();
  const [draft, setDraft] = useState<Draft>(() => ({
    position: 'time',
    time: toLocalInput(new Date(Date.now() - HOUR_MS).toISOString()),
    offsets: '',
    topic: currentTopics[0],
  }));
  const to = targetOf(draft);
  const post = (body: Schemas['SeekBody']) =>
    api('POST', '/v1/subscriptions/{id}/seek', { params: { id }, body });
  const choice: Schemas['SeekBody'] | undefined = to && { to, topic: draft.topic };
  const { preview, confirm, button, reset } = usePreview<Preview>(post, choice, onClose);
  function change(part: Partial<Draft>) {
    setDraft({ ...draft, ...part });
    reset();
  }
  return (
    <Confirm
      title="Replay or skip events"
      action="Move to these offsets"
      danger={preview?.partitions.some((each) => each.to > each.from)}
      disabled={!preview}
      {...confirm}
    >
      {draft.topic && (
        <SelectField
          label="Topic"
          hint="The webhook stays where it is in its other topics."
          value={draft.topic}
          onChange={(topic) => change({ topic })}
          options={Object.fromEntries(currentTopics.map((name) => [name, name]))}
        />
      )}
      <TargetFields draft={draft} change={change} />
      {button}
      {preview && <SeekPreview partitions={preview.partitions} />}
    </Confirm>
  );
}
