import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import {
  Button,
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
import { isOutdated, useOperation } from './use-operation';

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
  const seek = useOperation(
    (confirmation: string) => post({ confirmation }) as Promise<Schemas['StartedSeekView']>,
    onClose,
  );
  const dryRun = useMutation({
    mutationFn: () =>
      post({ to, topic: draft.topic, dryRun: true }) as Promise<Schemas['SeekPreviewView']>,
    onMutate: seek.reset,
  });
  const preview = isOutdated(seek.error) ? undefined : dryRun.data;
  function change(part: Partial<Draft>) {
    setDraft({ ...draft, ...part });
    dryRun.reset();
  }
  return (
    <Confirm
      title="Replay or skip events"
      action="Move to these offsets"
      danger={preview?.partitions.some((each) => each.to > each.from)}
      disabled={!preview}
      busy={seek.busy}
      error={dryRun.error ?? seek.error}
      onConfirm={() => preview && seek.start(preview.confirmation)}
      onClose={onClose}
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
      <div className="row">
        <Button
          variant={preview ? undefined : 'primary'}
          disabled={!to}
          busy={dryRun.isPending || seek.busy}
          onClick={() => dryRun.mutate()}
        >
          Preview
        </Button>
        <span className="muted small">A preview changes nothing.</span>
      </div>
      {preview && <SeekPreview partitions={preview.partitions} />}
    </Confirm>
  );
}
